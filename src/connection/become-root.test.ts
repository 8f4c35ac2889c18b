import { expect, test } from 'vitest';
import type { Host } from '../model/host.ts';
import { becomeRoot } from './become-root.ts';

const host: Host = {
  name: 'm1',
  address: '192.0.2.11',
  internalAddress: '192.0.2.11',
  roles: ['master'],
  ssh: { user: 'anna', port: 22, keyFile: undefined, password: undefined, knownHosts: undefined },
  labels: {},
  taints: [],
  interface: undefined,
};

test.each([
  ['sudo: sorry, you must have a tty to run sudo\n', 'Defaults:anna !requiretty'],
  ['sudo: a password is required\n', 'NOPASSWD'],
  ["env: 'sudo': No such file or directory\n", 'Install sudo'],
])('becomeRoot: after %j the remedy has %j', async (stderr, remedy) => {
  await expect(becomeRoot(host, undefined, async () => ({ kind: 'not-started', code: 1, stderr }))).rejects.toMatchObject({
    code: 'SUDO',
    remedy: expect.stringContaining(remedy),
  });
});
