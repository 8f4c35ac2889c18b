/** Verifies every unit and drop-in that `up` writes for the examples with systemd, and writes docs/reference/units.md. */

import { spawnSync } from 'node:child_process';
import { mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { basename, dirname, join } from 'node:path';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { units as explanations, temporaryUnits, type UnitExplanation } from '../../../src/cli/explain/units.ts';
import { containerdUnit } from '../../../src/components/containerd/containerd-unit.ts';
import { hasAddon } from '../../../src/model/addon.ts';
import { type Cluster, masters } from '../../../src/model/cluster.ts';
import type { Host } from '../../../src/model/host.ts';
import { reveal } from '../../../src/model/secret.ts';
import { up } from '../../../src/operations/up/stages.ts';
import { fakeCluster } from '../../fake-host/fake-cluster.ts';
import { kubernetesMachine } from '../../fake-host/kubernetes-answers.ts';
import { runSync } from '../../fake-host/lasting-shell.ts';
import { bind, rehearse, specOf } from '../../fake-host/rehearsal.ts';
import { expectDocument } from '../reference/expect-document.ts';

const examples = join(import.meta.dirname, '../../../examples');
const unitDirectory = '/etc/systemd/system/';

/** Relative path → its different texts. */
const units = new Map<string, Set<string>>();
const written: { readonly cluster: Cluster; readonly host: Host; readonly names: ReadonlySet<string> }[] = [];
for (const name of readdirSync(examples).filter((name) => name.endsWith('.yaml'))) {
  const example = bind(specOf(readFileSync(join(examples, name), 'utf8'), name), undefined);
  const storage = { url: '/mnt/backups', sealFile: join(examples, '../test/releases/97c97ed/stored/storage/sample-seal.txt') };
  const cluster =
    name === 'local-care.yaml' ? { ...example, backup: { ...example.backup, storage }, fencing: { powerOff: 'true' } } : example;
  const fake = fakeCluster();
  if (cluster.etcdOptions.kind === 'foreign') fake.userEtcd = { keys: 0 };
  if (cluster.schemeOptions.kind === 'external') fake.ownBalancer = cluster.endpoint.address;
  const machines = cluster.hosts.map((host) => kubernetesMachine({ cluster: fake, host }));
  const { result } = await rehearse(up, cluster, machines, { mode: 'plan' });
  const names = new Map(cluster.hosts.map((host) => [host.name, new Set<string>()]));
  for (const { host, action } of result?.planned ?? []) {
    if (action.kind !== 'file' || !action.path.startsWith(unitDirectory)) continue;
    const path = action.path.slice(unitDirectory.length);
    units.set(path, (units.get(path) ?? new Set()).add(reveal(action.content)));
    names.get(host)?.add(path);
  }
  for (const host of cluster.hosts) written.push({ cluster, host, names: names.get(host.name) ?? new Set() });
}
// Written if the bundle has containerd.
units.set('containerd.service', new Set([containerdUnit('/opt/trivet/containerd-2.3.8-runc-1.5.4')]));
const all = [...units].flatMap(([path, texts]) => [...texts].map((text) => ({ path, text })));

test('up writes the units of every component', () => {
  const names = ['kubelet', 'trivet-vip-watch', 'trivet-etcd', 'trivet-api-gate', 'trivet-etcd-watch', 'trivet-balancer', 'trivet-care'];
  expect([...units.keys()]).toEqual(
    expect.arrayContaining([...names.map((name) => `${name}.service`), 'containerd.service.d/10-trivet.conf']),
  );
});

test.each(all.filter(({ text }) => /^Restart=/m.test(text)))('$path is restarted however often it crashes', ({ text }) => {
  const [, unitSection = ''] = /^\[Unit\]\n((?:(?!\[).*\n)*)/m.exec(text) ?? [];
  expect(unitSection).toContain('StartLimitIntervalSec=0\n');
});

describe('trivet explain and docs/reference/units.md', () => {
  const own = [...units.keys()].filter((path) => /^trivet[-.]/.test(path));

  test('have every unit, with its own description', () => {
    expect(Object.keys(explanations).sort()).toEqual(own.toSorted());
    const described = own.map((path) => [path, new Set([...(units.get(path) ?? [])].map((text) => /^Description=(.*)$/m.exec(text)?.[1]))]);
    expect(described).toEqual(own.map((path) => [path, new Set([descriptionOf(path)])]));
  });

  /** The wording for hosts, and what it means. */
  const runsOn: Readonly<Record<string, (host: Host, cluster: Cluster) => boolean>> = {
    'control-plane nodes': isMaster,
    'control-plane nodes with a stacked etcd; it runs before the kubelet': (host, { etcd }) => isMaster(host) && etcd.name === 'stacked',
    'control-plane nodes, unless `controlPlaneFirst: false`': isMaster,
    'control-plane nodes and workers, unless `controlPlaneFirst: false`': isNode,
    'control-plane nodes, with spec.backup.copies.url': (host, { backup }) => isMaster(host) && backup.storage !== undefined,
    'control-plane nodes and workers, with `nodeFailover: fast`': (host, { nodeFailover }) => isNode(host) && nodeFailover === 'fast',
    'control-plane nodes, with `nodeFailover: fast`': (host, { nodeFailover }) => isMaster(host) && nodeFailover === 'fast',
    'control-plane nodes, with a security level or the add-on metrics-server': isMaster,
    'control-plane nodes, with the add-on local-path': (host, cluster) => isMaster(host) && hasAddon(cluster, 'local-path'),
    'control-plane nodes and workers, with `fencing`': (host, { fencing }) => isNode(host) && fencing !== undefined,
    'control-plane nodes, with `fencing` or after `trivet fence`': (host, { fencing }) => isMaster(host) && fencing !== undefined,
    'all hosts, with the add-on monitoring': (_, cluster) => hasAddon(cluster, 'monitoring'),
    'control-plane nodes, if there are several': (host, cluster) => isMaster(host) && masters(cluster).length > 1,
    'control-plane nodes and workers, with the built-in pod network': (host, { network }) =>
      isNode(host) && network.podNetwork.kind === 'builtin',
    'control-plane nodes with an etcd member, if there are several': (host, cluster) =>
      isMaster(host) && (cluster.etcdOptions.kind === 'stacked' || isEtcd(host)) && masters(cluster).length > 1,
    'control-plane nodes, unless etcd is your own': (host, { etcdOptions: { kind } }) => isMaster(host) && kind !== 'foreign',
    'hosts with an etcd member, if there are several, and control-plane nodes that use them': (host, cluster) => {
      const { kind } = cluster.etcdOptions;
      const members = kind === 'hosted' ? cluster.hosts.filter(isEtcd) : kind === 'stacked' ? masters(cluster) : [];
      return members.length > 1 && (isMaster(host) || isEtcd(host));
    },
    'control-plane nodes and workers with the scheme `local-care`': (host, { scheme }) => isNode(host) && scheme.name === 'local-care',
    'control-plane nodes and workers': isNode,
    'nodes and hosts with the role `etcd`, unless `repair: false`': (host) => isNode(host) || isEtcd(host),
    'hosts with the role `etcd`': isEtcd,
    'hosts with the role `lb`': isBalancer,
    'load balancers with LVS': (host, { scheme }) => isBalancer(host) && scheme.balancer === 'lvs',
    'all hosts, except those with etcd only': (host) => isNode(host) || isBalancer(host),
    'hosts that can hold the virtual IP': (host, cluster) => cluster.scheme.vipHosts(cluster).includes(host),
    'hosts that can hold the virtual IP, except with LVS': (host, cluster) =>
      cluster.scheme.vipHosts(cluster).includes(host) && cluster.scheme.balancer !== 'lvs',
    'hosts on which the scheme runs haproxy or nginx': (host, { scheme: { name, balancer } }) => {
      if (balancer !== 'haproxy' && balancer !== 'nginx') return false;
      return name === 'external-pair' ? isBalancer(host) : name === 'local-proxy' ? isNode(host) : isMaster(host);
    },
  };

  test.each(Object.entries(explanations))('%s runs on the hosts that they name', (name, { hosts }) => {
    const wrong = written.filter(({ cluster, host, names }) => names.has(name) !== runsOn[hosts]?.(host, cluster));
    expect(wrong.map(({ cluster, host }) => `${cluster.scheme.variant} ${host.name}`)).toEqual([]);
  });

  test('units.md is generated', () => {
    const rows = (all: Readonly<Record<string, UnitExplanation>>) =>
      Object.entries(all)
        .map(([name, { does, hosts, stopped }]) => `| \`${name}\` | ${does} | ${hosts} | ${stopped} |\n`)
        .join('');
    const head = '| unit | what it does | hosts | while it is stopped |\n|---|---|---|---|\n';
    expectDocument(
      'units.md',
      `# Systemd units on the hosts

What trivet installs on the hosts beside kubelet, containerd, keepalived, haproxy and nginx. \`trivet explain UNIT\` shows it on the terminal.

    journalctl -u trivet-vip-watch          # the log of a unit; for a timer, that of the service of the same name
    systemctl list-timers 'trivet-*'        # when the timers run next
    systemctl start trivet-vip-watch        # run a stopped unit again; they also start at boot

\`trivet doctor\` names services that should run and do not, and \`trivet up\` starts them. \`trivet reset\` removes all of them.

${head}${rows(explanations)}
## For a while

${head}${rows(temporaryUnits)}`,
    );
  });
});

function descriptionOf(path: string): string {
  const does = explanations[path]?.does;
  return path === 'trivet-care.service' ? `trivet care: ${does}` : `trivet: ${does}`;
}

function isMaster({ roles }: Host): boolean {
  return roles.includes('master');
}

function isNode({ roles }: Host): boolean {
  return roles.includes('master') || roles.includes('worker');
}

function isEtcd({ roles }: Host): boolean {
  return roles.includes('etcd');
}

function isBalancer({ roles }: Host): boolean {
  return roles.includes('lb');
}

const hasSystemd = spawnSync('systemd-analyze', ['--version']).status === 0;

describe.skipIf(!hasSystemd)(`systemd-analyze verify${hasSystemd ? '' : ' (skipped: systemd-analyze is not installed)'}`, () => {
  let directory = '';
  beforeAll(() => {
    directory = mkdtempSync(join(tmpdir(), 'trivet-units-'));
  });
  afterAll(() => rmSync(directory, { recursive: true }));

  /** The problems that systemd reports, except missing programs. */
  function verify(files: readonly { readonly path: string; readonly text: string }[]): readonly string[] {
    const folder = mkdtempSync(join(directory, 'variant-'));
    for (const { path, text } of files) {
      mkdirSync(dirname(join(folder, path)), { recursive: true });
      writeFileSync(join(folder, path), text);
      // Stands in for the distribution's unit, which the drop-in extends.
      const unit = basename(dirname(path));
      if (unit.endsWith('.d') && !units.has(unit.slice(0, -2)))
        writeFileSync(join(folder, unit.slice(0, -2)), '[Service]\nExecStart=/bin/true\n');
    }
    const names = readdirSync(folder).filter((name) => name.endsWith('.service'));
    const env = { ...process.env, SYSTEMD_UNIT_PATH: `${folder}:`, SYSTEMD_LOG_LEVEL: 'info' };
    const argv = ['verify', '--man=no', '--recursive-errors=no', ...names.map((name) => join(folder, name))];
    const { stderr } = runSync('systemd-analyze', argv, { env });
    return stderr.split('\n').filter((line) => line !== '' && !/ is not executable: No such file or directory$/.test(line));
  }

  test('accepts every unit and drop-in', () => {
    const most = Math.max(...[...units.values()].map((texts) => texts.size));
    for (let variant = 0; variant < most; variant += 1) {
      const files = [...units].map(([path, texts]) => ({ path, text: [...texts][variant % texts.size] ?? '' }));
      expect(verify(files)).toEqual([]);
    }
  });

  test('reports a key in the wrong section', () => {
    const text = '[Service]\nExecStart=/bin/true\nStartLimitIntervalSec=0\n';
    expect(verify([{ path: 'wrong.service', text }]).join('\n')).toContain('StartLimitIntervalSec');
  });
});
