import { expect, test } from 'vitest';
import { bind, clusterFile, specOf } from '../../../test/fake-host/rehearsal.ts';
import { Secret } from '../../model/secret.ts';
import { unreadableSecrets } from './unreadable-secrets.ts';

const config = (...keys: readonly string[]) =>
  `{kind: EncryptionConfiguration, resources: [{resources: [secrets], providers: [{secretbox: {keys: [${keys.map((name) => `{name: ${name}, secret: ${name}}`)}]}}]}]}`;

/** `stored`, `wanted`: the configurations of the backup and of the cluster file; '' for none. */
function judged(onto: 'new' | 'existing', stored: string, wanted: string): string {
  const cluster = bind(specOf(clusterFile({ masters: 3, workers: 1 })), undefined);
  const extraArgs = wanted === '' ? [] : [{ name: 'encryption-provider-config', value: '/e.yaml' }];
  const kubernetes = { ...cluster.kubernetes, kubeadm: { ...cluster.kubernetes.kubeadm, cluster: { apiServer: { extraArgs } } } };
  const controlPlaneFiles = [{ path: '/e.yaml', hostPath: '/e.yaml', content: new Secret(wanted) }];
  return unreadableSecrets({ ...cluster, kubernetes, controlPlaneFiles }, { encryption: new Secret(stored) }, { onto, keepsData: false });
}

test('unreadableSecrets: new hosts must get the key of the backup', () => {
  expect(judged('new', '', '')).toBe('');
  expect(judged('new', config('old'), config('new', 'old'))).toBe('');
  expect(() => judged('new', config('old'), config('new'))).toThrow('secrets stored with the key old (secretbox)');
  expect(() => judged('new', config('old'), '')).toThrow('the key old');
});

test('unreadableSecrets: existing hosts get it from the backup, if they have a configuration; otherwise it warns', () => {
  expect(judged('existing', config('old'), config('new'))).toBe('');
  expect(judged('existing', config('old'), '')).toMatch(/^warning: .*the key old/);
  expect(judged('existing', '', config('new'))).toMatch(/^warning: .*identity/);
});
