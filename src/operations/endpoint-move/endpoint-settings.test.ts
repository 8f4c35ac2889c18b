import { mkdtemp, readFile, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, test } from 'vitest';
import { Failure } from '../../model/failure.ts';
import { parseClusterFile } from '../../spec/parse-cluster-file.ts';
import { formatProblem } from '../../spec/problem.ts';
import { planEndpointChange } from './endpoint-settings.ts';

let directory = '';
beforeEach(async () => {
  directory = await mkdtemp(join(tmpdir(), 'trivet-endpoint-'));
});
afterEach(() => rm(directory, { recursive: true }));

const file = `apiVersion: trivet.dev/v1alpha1
kind: Cluster
metadata: { name: one }
spec:
  controlPlaneEndpoint: { address: 192.0.2.100 }
  hosts:
    - { name: m1, address: 192.0.2.11, roles: [master] }
    - { name: m2, address: 192.0.2.12, roles: [master] }
    - { name: m3, address: 192.0.2.13, roles: [master] }
`;

function specOf(text: string) {
  const result = parseClusterFile(text, { path: 'cluster.yaml', directory });
  if (result.kind === 'problems') throw new Error(result.problems.map(formatProblem).join('\n'));
  return result.spec;
}

/** The endpoint and the scheme of the changed file. */
async function changed(text: string, to: string, vip?: string, lb?: readonly string[]) {
  const path = join(directory, 'cluster.yaml');
  await writeFile(path, text);
  const { after } = await planEndpointChange(path, specOf(text), { to, vip, lb });
  expect(await readFile(path, 'utf8')).toBe(text);
  const { endpoint, schemeOptions, network } = specOf(after);
  return { text: after, is: `${schemeOptions.kind} ${endpoint.address}:${endpoint.port} ${network.serviceSubnet}` };
}

test('the range of Services stays, and a node-local address is chosen outside of it', async () => {
  const { is, text } = await changed(file, 'local-care');
  expect(is).toBe('local-care 10.112.97.2:6443 10.96.0.0/12');
  // Back again: the address of a VIP has to be named.
  await expect(changed(text, 'vip-on-masters')).rejects.toThrow('vip-on-masters needs an address');
  expect((await changed(text, 'vip-on-masters/haproxy', '192.0.2.101')).is).toBe('vip-on-masters 192.0.2.101:8443 10.96.0.0/12');
  expect((await changed(text, 'local-proxy')).is).toBe('local-proxy 127.0.0.1:6443 10.96.0.0/12');
});

test('a VIP stays where only its balancer changes', async () => {
  expect((await changed(file, 'vip-on-masters/haproxy')).is).toBe('vip-on-masters 192.0.2.100:8443 10.96.0.0/12');
});

test('refuses what the cluster cannot have, and names the way out', async () => {
  const refusal = (to: string, vip?: string) =>
    changed(file, to, vip).catch((error: unknown) => (error instanceof Failure ? error : undefined));
  expect(await refusal('nonsense')).toMatchObject({ code: 'USAGE', remedy: expect.stringContaining('local-care/nft') });
  expect(await refusal('local-proxy', '192.0.2.9')).toMatchObject({ code: 'USAGE', remedy: 'leave out --vip' });
  expect(await refusal('external', '192.0.2.11')).toMatchObject({ code: 'CLUSTER_FILE' });
  expect(await refusal('external-pair', '192.0.2.101')).toMatchObject({
    code: 'USAGE',
    remedy: expect.stringContaining('--lb IP,IP'),
  });
  await expect(changed(file, 'local-care', undefined, ['192.0.2.41'])).rejects.toThrow('uses no load balancer hosts');
});

test('load balancers are added together with their scheme, and only once', async () => {
  const withPair = async (text: string) => (await changed(text, 'external-pair', '192.0.2.101', ['192.0.2.41,edge=192.0.2.42'])).text;
  const text = await withPair(file);
  expect(specOf(text).hosts.slice(3)).toMatchObject([
    { name: 'l1', roles: ['lb'] },
    { name: 'edge', address: '192.0.2.42' },
  ]);
  expect(await withPair(text)).toBe(text);
});

test('a file that has the scheme already keeps its port', async () => {
  const edited = file.replace('192.0.2.100 }', '192.0.2.100, port: 9443 }\n  scheme: vip-on-masters/haproxy');
  expect((await changed(edited, 'vip-on-masters/haproxy', '192.0.2.100')).text).toBe(edited);
});
