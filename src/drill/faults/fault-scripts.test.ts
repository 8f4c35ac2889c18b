import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, test } from 'vitest';
import { fakeStatus } from '../../../test/fake-drill/fake-drill.ts';
import { runSync } from '../../../test/fake-host/lasting-shell.ts';
import { bind, specOf } from '../../../test/fake-host/rehearsal.ts';
import type { Host } from '../../model/host.ts';
import { actionOn, scriptsOn } from './available.ts';
import { faultNamed, faults } from './faults.ts';
import { deaf, isolated, masterCutOff, mute } from './network-faults.ts';
import { egressText, rulesText } from './network-rules.ts';
import { powerOff } from './power-faults.ts';
import { prelude } from './shell-parts.ts';

const examples = join(import.meta.dirname, '../../../examples');
const clusters = readdirSync(examples)
  .filter((name) => name.endsWith('.yaml'))
  .map((name) => ({ name, cluster: bind(specOf(readFileSync(join(examples, name), 'utf8'), name), undefined) }));
const clusterOf = (name: string) => {
  const found = clusters.find((one) => one.name === name)?.cluster;
  if (found === undefined) throw new Error(`no example ${name}`);
  return found;
};
const hostOf = (name: string, host: string): Host => {
  const found = clusterOf(name).hosts.find((one) => one.name === host);
  if (found === undefined) throw new Error(`no ${host} in ${name}`);
  return found;
};
const named = (name: string) => {
  const fault = faultNamed(name);
  if (fault === undefined) throw new Error(`no fault ${name}`);
  return fault;
};

describe('faults', () => {
  test.each(['sh', 'dash'])('all scripts for all hosts of all examples are valid for %s', (shell) => {
    const scripts = new Set<string>();
    for (const { cluster } of clusters) {
      for (const host of cluster.hosts) {
        for (const fault of faults) {
          for (const text of Object.values(scriptsOn(fault, host, cluster))) if (text !== '') scripts.add(text);
        }
      }
    }
    expect(scripts.size).toBeGreaterThan(60);
    const input = [...scripts].map((text) => `(\n${prelude('d1')}${text}\n)`).join('\n');
    expect(runSync(shell, ['-n'], { input })).toMatchObject({ status: 0, stderr: '' });
  });

  test('a fault that does not apply to a host prints the reason and fails; otherwise it has scripts', () => {
    const reasons = new Map<string, string>();
    for (const { cluster } of clusters) {
      for (const host of cluster.hosts) {
        for (const fault of faults) {
          const { available, inject } = scriptsOn(fault, host, cluster);
          const why = fault.unfit?.(host, cluster);
          expect(inject).not.toBe('');
          if (why !== undefined) reasons.set(available, why);
        }
      }
    }
    expect(reasons.size).toBeGreaterThan(5);
    const scripts = [...reasons.keys()].map((script) => `(${script})\necho "exit $?"`).join('\n');
    const output = runSync('sh', ['-c', scripts]);
    expect(output.stdout).toBe([...reasons.values()].map((why) => `${why}\nexit 1\n`).join(''));
  });

  test('power-off uses the power switch in a lab, and cuts the network elsewhere', () => {
    const cluster = clusterOf('three-masters-vip.yaml');
    const victim = hostOf('three-masters-vip.yaml', 'm1');
    const power = { act: () => Promise.reject(new Error('unexpected call')) };
    const action = (name: string, lab?: string) =>
      actionOn({ fault: named(name), victim, view: { cluster: { ...cluster, lab }, status: fakeStatus(cluster) }, power });
    expect(action('machine-power-off', 'demo')).toEqual({ kind: 'power', power: 'off' });
    expect(action('machine-reboot', 'demo')).toEqual({ kind: 'power', power: 'off' });
    expect(action('machine-power-off')).toMatchObject({ kind: 'host', recover: expect.stringContaining('nft delete') });
    expect(action('machine-frozen')).toMatchObject({ kind: 'host', available: expect.stringContaining('only in a lab') });
  });

  test.each([
    ['local-care.yaml', 'w1', 'balancer-killed', 'trivet-care.service'],
    ['vip-haproxy.yaml', 'm1', 'balancer-frozen', 'trivet-balancer.service'],
    ['etcd-machines.yaml', 'e1', 'etcd-restarted', 'trivet-etcd.service'],
    ['three-masters-vip.yaml', 'm1', 'etcd-killed', 'processes etcd;'],
    ['three-masters-vip.yaml', 'm1', 'controller-manager-killed', 'processes kube-controller-manager;'],
    ['three-masters-vip.yaml', 'm1', 'containerd-killed', '--kill-whom=main containerd.service'],
  ] as const)('%s, %s: %s goes to %s', (example, host, fault, text) => {
    expect(scriptsOn(named(fault), hostOf(example, host), clusterOf(example))).toMatchObject({ inject: expect.stringContaining(text) });
  });

  test.each([
    ['external-pair-lvs.yaml', 'l1', 'balancer-killed', /in the kernel/],
    ['three-masters-vip.yaml', 'm1', 'balancer-killed', /no balancer/],
    ['local-care.yaml', 'm1', 'keepalived-killed', /no keepalived/],
    ['etcd-own.yaml', 'm1', 'etcd-frozen', /external/],
    ['single-master.yaml', 'm1', 'master-cut-off', /only one control-plane node/],
    ['external-pair-haproxy.yaml', 'l1', 'kubelet-killed', /not a Kubernetes node/],
  ] as const)('%s, %s: no %s: %s', (example, host, fault, why) => {
    expect(named(fault).unfit?.(hostOf(example, host), clusterOf(example))).toMatch(why);
  });
});

test('faults have unique names; faultNamed knows the names in old recordings', () => {
  expect(new Set(faults.map(({ name }) => name)).size).toBe(faults.length);
  expect(faultNamed('power-off')?.name).toBe('machine-power-off');
  expect(faultNamed('rolling-update')).toBeUndefined();
});

describe('network faults', () => {
  const example = 'three-masters-vip.yaml';
  const [cluster, m1] = [clusterOf(example), hostOf(example, 'm1')];
  const vip = cluster.endpoint.address;

  test('master-cut-off: drops only packets of other control-plane nodes, including the VIP if they hold it', () => {
    const rules = masterCutOff.rules(m1, cluster);
    const others = cluster.hosts.filter((host) => host.roles.includes('master') && host !== m1).map((host) => host.internalAddress);
    expect(rules.in).toEqual([`ip saddr { ${[...others, vip].join(', ')} } drop`]);
    expect(rules.out).toEqual([`ip daddr { ${[...others, vip].join(', ')} } drop`]);
    expect(rules.arp).toBeUndefined();
  });

  test('master-cut-off: drops VRRP multicast, and has separate rules for IPv6', () => {
    const six = cluster.hosts.map((host) => (host === m1 ? host : { ...host, internalAddress: `2001:db8::${host.name.slice(1)}` }));
    const rules = masterCutOff.rules(m1, {
      ...cluster,
      hosts: six,
      scheme: { ...cluster.scheme, vrrp: { preempt: false, advertSeconds: 0.2, multicast: true } },
    });
    expect(rules.out).toEqual([
      expect.stringMatching(/^ip daddr \{/),
      'ip6 daddr { 2001:db8::2, 2001:db8::3 } drop',
      'ip daddr 224.0.0.18 drop',
    ]);
  });

  test('machine-isolated, machine-deaf and machine-mute drop ARP for the VIP in their directions', () => {
    expect(isolated.rules(m1, cluster).arp).toEqual({ in: `arp daddr ip ${vip} drop`, out: `arp saddr ip ${vip} drop` });
    expect(deaf.rules(m1, cluster)).toEqual({ in: ['drop'], arp: { in: `arp daddr ip ${vip} drop` } });
    expect(mute.rules(m1, cluster)).toEqual({ out: ['drop'], arp: { out: `arp saddr ip ${vip} drop` } });
  });

  test('egressText: an isolated or mute host drops gratuitous ARP from packet sockets too', () => {
    const output = egressText(isolated.rules(m1, cluster));
    expect(output).toContain('type filter hook egress devices = { $devices }');
    expect(output).toContain(`arp saddr ip ${vip} drop`);
    expect(egressText(mute.rules(m1, cluster))).toContain(`arp saddr ip ${vip} drop`);
    expect(egressText(powerOff.rules(m1, cluster))).toContain('ether type arp drop');
    expect(egressText(deaf.rules(m1, cluster))).toBeUndefined();
    expect(egressText(masterCutOff.rules(m1, cluster))).toBeUndefined();
  });

  test('rulesText: accepts the operator’s SSH before it drops packets, except for power-off', () => {
    const text = rulesText(isolated.rules(m1, cluster)).split('\n');
    expect(text.findIndex((line) => line.includes('tcp dport $port accept'))).toBeLessThan(text.indexOf('    drop'));
    expect(text.filter((line) => line.includes('$port accept'))).toHaveLength(2);
    expect(rulesText(powerOff.rules(m1, cluster))).not.toContain('$port');
  });
});
