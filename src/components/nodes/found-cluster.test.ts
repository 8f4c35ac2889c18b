import { spawnSync } from 'node:child_process';
import { chmodSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, expect, test } from 'vitest';
import { foundCluster } from './found-cluster.ts';

const directory = mkdtempSync(join(tmpdir(), 'trivet-found-'));
afterAll(() => rmSync(directory, { recursive: true }));

/** Runs the fact's own shell program, with curl and getent replaced. */
function found(configuration: string) {
  const map = { metadata: { name: 'kubeadm-config' }, data: { ClusterConfiguration: configuration } };
  const programs = { curl: `cat << 'END'\n${JSON.stringify(map)}\nEND`, getent: 'echo "192.0.2.100 STREAM $2"' };
  for (const [name, text] of Object.entries(programs)) {
    writeFileSync(join(directory, name), `#!/bin/sh\n${text}\n`);
    chmodSync(join(directory, name), 0o755);
  }
  const [shell = '', ...args] = foundCluster.argv;
  const { stdout } = spawnSync(shell, args, { env: { PATH: `${directory}:/usr/bin:/bin` }, encoding: 'utf8' });
  return foundCluster.parse({ code: 0, stdout, stderr: '' });
}

test.each(['lb.example:8443', 'lb.example', '"lb.example:8443"'])('foundCluster resolves controlPlaneEndpoint: %s', (endpoint) => {
  const seen = found(`clusterName: kubernetes\ncontrolPlaneEndpoint: ${endpoint}\ndns: {}\n`);
  expect([seen.namedAddress, seen.configuration.controlPlaneEndpoint]).toEqual(['192.0.2.100', endpoint.replaceAll('"', '')]);
});

test('foundCluster: a cluster without controlPlaneEndpoint', () => {
  expect(found('clusterName: kubernetes\n').namedAddress).toBeUndefined();
});
