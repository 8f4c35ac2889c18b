/** host-ports on a simulated host: directories for containerd's records and the devices, and a plugin that prints its input. */

import { mkdirSync, mkdtempSync, readFileSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { runSync } from '../../../test/fake-host/lasting-shell.ts';
import { shellProgram } from '../shell-program.ts';

test('host-ports: writes the rules of running pods that lack them, and of no other', () => {
  const root = mkdtempSync(join(tmpdir(), 'trivet-host-ports-'));
  const portMappings = [{ HostPort: 80, ContainerPort: 80, Protocol: 'tcp' }];
  const pod = (id: string, isRunning: boolean, capabilityArgs: object = { portMappings }) => {
    const result = { interfaces: [{ name: 'cni0' }, { name: `veth${id}` }] };
    writeFileSync(join(root, `trivet-${id}-eth0`), JSON.stringify({ containerId: id, capabilityArgs, result }));
    if (isRunning) mkdirSync(join(root, `veth${id}/ifindex`), { recursive: true });
  };
  pod('a1', true);
  pod('b2', true);
  pod('c3', false);
  pod('d4', true, {});
  writeFileSync(join(root, 'portmap'), `#!/bin/sh\ncat >> ${root}/calls`, { mode: 0o755 });
  const run = (verb: string, rules: string) => {
    const fakes = `results=${root} devices=${root} portmap=${root}/portmap; sleep() { :; }; iptables() { :; }; nft() { echo ${rules}; }\n`;
    return runSync('sh', ['-c', fakes + shellProgram('components/pod-network/host-ports.sh', {}), 'host-ports', verb]).status;
  };
  expect([run('check', 'a1 b2'), run('check', 'a1'), run('restore', 'a1')]).toEqual([0, 1, 0]);
  const call = JSON.parse(readFileSync(join(root, 'calls'), 'utf8'));
  expect(call).toMatchObject({ containerId: 'b2', type: 'portmap', runtimeConfig: { portMappings }, prevResult: {} });
});
