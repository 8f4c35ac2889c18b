/** Subject: the keepalived files of all hosts fit together, and move the address when the host that holds it can no longer serve. */

import { byHand, keepalivedReads, parseKeepalived, type VrrpInstance } from './keepalived-file.ts';
import { type Examined, type ExaminedHost, error, type Finding, type Subject, warning } from './subject.ts';

const edit = 'correct /etc/keepalived/keepalived.conf there, then: systemctl reload keepalived';

/** An instance with a virtual IP, on one host. */
interface Member {
  readonly on: ExaminedHost;
  readonly instance: VrrpInstance;
}

export const keepalived: Subject = {
  means: 'The virtual IP may be on two hosts at once, or stay where nothing serves.',
  see: 'cat /etc/keepalived/keepalived.conf; journalctl -u keepalived',
  reads: keepalivedReads,
  judge: (examined) => [
    ...examined.hosts.flatMap(({ host, text }) => {
      const { unclear } = parseKeepalived(text('keepalived'));
      return unclear === undefined
        ? []
        : [warning(host.name, `keepalived.conf was not examined: ${unclear}`, 'PATH=/opt/trivet/tools/bin:$PATH keepalived --config-test')];
    }),
    ...[...virtualAddresses(examined.hosts)].flatMap(([address, members]) => [
      ...(members.length > 1 ? disagreements(address, members) : []),
      ...members.flatMap((member) => ownTraps(member, members, examined)),
      ...(examined.cluster.scheme.vipHosts(examined.cluster).length === 0 ? holderProblems(address, members, examined) : []),
    ]),
  ],
};

function virtualAddresses(hosts: readonly ExaminedHost[]): ReadonlyMap<string, readonly Member[]> {
  const members = hosts.flatMap((on) => {
    const file = parseKeepalived(on.text('keepalived'));
    return file.instances.flatMap((instance) => instance.addresses.map((address) => ({ address, member: { on, instance } })));
  });
  const groups = Map.groupBy(members, ({ address }) => address);
  return new Map([...groups].map(([address, list]) => [address, list.map(({ member }) => member)]));
}

/** Settings that must be the same everywhere: hosts with different ones ignore each other's adverts, and both hold the address. */
const shared: readonly (readonly [what: string, value: (member: Member) => string])[] = [
  ['virtual_router_id', ({ instance }) => String(instance.id)],
  ['vrrp_version', ({ instance }) => instance.version],
  ['advert_int', ({ instance }) => String(Number(instance.advertSeconds))],
  ['auth_pass', ({ on }) => on.text('keepalived-password').slice(0, 8)],
  ['unicast_peer', ({ instance }) => (instance.peers.length === 0 ? 'none (multicast)' : 'a list of peers')],
  ['virtual_ipaddress', ({ instance }) => instance.addresses.toSorted().join(' ')],
];

function disagreements(address: string, members: readonly Member[]): readonly Finding[] {
  const different = shared.flatMap(([what, value]) => {
    const values = Map.groupBy(members, value);
    if (values.size === 1) return [];
    const listed = [...values].map(([text, same]) => `${what === 'auth_pass' ? 'one' : text} on ${names(same)}`);
    return [
      error(
        undefined,
        `${what} for ${address} differs: ${listed.join(', ')}: these hosts ignore each other, and both hold the address`,
        edit,
      ),
    ];
  });
  const initial = members.filter(({ instance }) => instance.state === 'MASTER');
  const equal = [...Map.groupBy(members, ({ instance }) => instance.priority)].filter(([, same]) => same.length > 1);
  return [
    ...different,
    ...(initial.length > 1
      ? [
          warning(
            undefined,
            `${names(initial)} all start as MASTER of ${address}: each takes the address at its boot, before its apiserver serves`,
            'set state BACKUP on all hosts; the priority decides',
          ),
        ]
      : []),
    ...equal.map(([priority, same]) =>
      warning(undefined, `${names(same)} have the same priority ${priority} for ${address}: an election may take several rounds`, edit),
    ),
  ];
}

function ownTraps({ on, instance }: Member, members: readonly Member[], { cluster, survey }: Examined): readonly Finding[] {
  const { name } = on.host;
  const found: Finding[] = [];
  const network = survey.hosts.find(({ host }) => host === on.host)?.network;
  if (network !== undefined && network.interfaces.length > 0 && !['', ...network.interfaces].includes(instance.interface)) {
    found.push(
      error(
        name,
        `there is no interface ${instance.interface} (${network.interfaces.join(', ')}): keepalived cannot take the address`,
        edit,
      ),
    );
  }
  if (instance.source !== undefined && network !== undefined && !network.addresses.includes(instance.source)) {
    found.push(error(name, `unicast_src_ip ${instance.source} is not an address of this host: its peers ignore it`, edit));
  }
  const unheard = members.filter(({ on: other }) => other !== on && instance.peers.length > 0 && !isPeer(instance, other));
  if (unheard.length > 0) {
    found.push(error(name, `unicast_peer lacks ${names(unheard)}: without adverts from ${name}, it takes the address too`, edit));
  }
  if (instance.nopreempt && instance.state === 'MASTER') {
    found.push(
      warning(name, 'nopreempt has no effect with state MASTER: the address moves back as soon as keepalived starts', 'set state BACKUP'),
    );
  }
  for (const script of instance.undefinedScripts) {
    found.push(
      error(name, `track_script ${script} is defined nowhere: keepalived ignores it, and the address stays on a dead apiserver`, edit),
    );
  }
  for (const program of on.lines('keepalived-missing-programs')) {
    found.push(error(name, `the check script ${program} does not exist: the check always fails`, `install it, or ${edit}`));
  }
  const holdsEndpoint = instance.addresses.includes(cluster.endpoint.address);
  return holdsEndpoint && byHand(on) ? [...found, ...checkTraps({ on, instance }, members)] : found;
}

/** Whether the address leaves a host whose apiserver has failed. */
function checkTraps({ on, instance }: Member, members: readonly Member[]): readonly Finding[] {
  const { name } = on.host;
  if (instance.checks.length === 0 && !instance.tracksFile && instance.undefinedScripts.length === 0) {
    return [
      warning(
        name,
        'keepalived checks nothing: the address stays on a host whose apiserver is dead',
        `add a vrrp_script with ${goodCheck}`,
      ),
    ];
  }
  const others = members.filter((member) => member.on !== on).map((member) => member.instance.priority);
  const best = Math.max(0, ...others);
  return instance.checks.flatMap(({ name: script, command, weight }) => [
    ...(weight !== 0 && instance.nopreempt
      ? [
          error(
            name,
            `nopreempt with weight ${weight} in ${script}: no other host takes the address when the check fails`,
            `remove the weight from ${script}: a failure then releases the address`,
          ),
        ]
      : weight !== 0 && instance.priority - Math.abs(weight) > best && others.length > 0
        ? [
            error(
              name,
              `a failure of ${script} lowers priority ${instance.priority} by ${Math.abs(weight)}, and no other host has more than ${best}: the address stays`,
              `remove the weight from ${script}: a failure then releases the address`,
            ),
          ]
        : []),
    ...(/\b(killall5?\s+-0|pidof|pgrep|is-active)\b|\bps\s/.test(command)
      ? [
          warning(
            name,
            `${script} only checks that a process exists (${command}): a hung apiserver keeps the address`,
            `check the answer instead: ${goodCheck}`,
          ),
        ]
      : []),
  ]);
}

const goodCheck = 'script "/usr/bin/curl -sfk --max-time 2 -o /dev/null https://127.0.0.1:6443/readyz"';

/** Where the scheme knows no virtual IP, the check virtual-ip reports nothing. */
function holderProblems(address: string, members: readonly Member[], { survey }: Examined): readonly Finding[] {
  const holders = survey.hosts.filter(({ network }) => network?.addresses.includes(address)).map(({ host }) => host.name);
  if (holders.length === 1) return [];
  return holders.length === 0
    ? [error(undefined, `no host holds the virtual IP ${address}`, `on ${names(members)}: systemctl status keepalived`)]
    : [
        error(
          undefined,
          `${holders.join(' and ')} all hold the virtual IP ${address}`,
          'check that VRRP (IP protocol 112) passes between these hosts',
        ),
      ];
}

function isPeer({ peers }: VrrpInstance, { host }: ExaminedHost): boolean {
  return peers.includes(host.internalAddress) || peers.includes(host.address);
}

function names(members: readonly Member[]): string {
  return members.map(({ on }) => on.host.name).join(', ');
}
