import { expect, test } from 'vitest';
import { overrideSpec, refuseOtherValues } from './override-spec.ts';
import { sampleResult } from './sample-file.ts';
import type { SpecFlags } from './spec-flags.ts';

const result = sampleResult({ hosts: ['m1 11 master {ssh: {port: 2022}}', 'w1 21 worker'] });
if (result.kind !== 'ok') throw new Error('the sample has problems');
const context = { directory: '/work', home: '/home/me' };
const override = (flags: Partial<SpecFlags>) => overrideSpec(result.spec, flags, context);

test('overrideSpec: without flags the spec is unchanged', () => {
  expect(override({})).toEqual(result.spec);
});

test('overrideSpec: flags for the connection and the bundle override the file for every host', () => {
  const { bundle, hosts } = override({ user: 'ubuntu', port: '2222', pk: '~/key', passwdEnv: 'P', pkg: 'b.tar' });
  expect(bundle).toBe('/work/b.tar');
  const password = { kind: 'environment', variable: 'P' };
  for (const { ssh } of hosts)
    expect(ssh).toEqual({ user: 'ubuntu', port: 2222, keyFile: '/home/me/key', knownHosts: undefined, password });
});

test('overrideSpec: refuses a port that is none', () => {
  expect(() => override({ port: 'ssh' })).toThrow(expect.objectContaining({ code: 'USAGE' }));
});

test('refuseOtherValues: accepts flags that agree with the file, and names the key of those that do not', async () => {
  const { name, endpoint, kubernetes, schemeOptions } = result.spec;
  const check = (flags: Partial<SpecFlags>) => refuseOtherValues(result.spec, flags, 'c.yaml', context);
  await check({ name, vip: endpoint.address, version: kubernetes.version.slice(1), scheme: schemeOptions.kind, runtime: 'containerd' });
  await check({ version: kubernetes.version.replace(/\.\d+$/, '') });
  await expect(check({ name, vip: '192.0.2.9', version: 'v1.3' })).rejects.toMatchObject({
    code: 'USAGE',
    message: '--vip and --version differ from the cluster file',
    remedy: 'set spec.controlPlaneEndpoint.address and spec.kubernetes.version in c.yaml',
  });
  for (const flags of [{ scheme: 'local-proxy' }, { lbs: ['192.0.2.31'] }, { interface: 'eth9' }, { kubeadmConfig: 'absent.yaml' }])
    await expect(check(flags)).rejects.toMatchObject({ code: 'USAGE' });
});
