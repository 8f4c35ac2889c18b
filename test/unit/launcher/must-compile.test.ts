import { chmodSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, expect, test } from 'vitest';
import { hostArchitecture } from '../../../src/bundle/bundle-paths.ts';
import { packageRoot } from '../../../src/local/package-root.ts';
import { defaultKubernetesVersion } from '../../../src/versions/versions.ts';
import { runSync } from '../../fake-host/lasting-shell.ts';
import { place } from '../../parts/local-mirror.ts';

const scratch = mkdtempSync(join(tmpdir(), 'trivet-must-compile-'));
afterAll(() => rmSync(scratch, { recursive: true }));

/** Stands in for curl: the official servers respond or not. */
for (const [name, code] of Object.entries({ online: 0, offline: 7 })) {
  place(scratch, `${name}/curl`, `#!/bin/sh\nexit ${code}\n`);
  chmodSync(join(scratch, name, 'curl'), 0o755);
}
const manifest = JSON.stringify({ kubernetesVersion: defaultKubernetesVersion, architecture: hostArchitecture() });
place(scratch, `full/trivet/bundles/${defaultKubernetesVersion}-trixie-${hostArchitecture()}/manifest.json`, manifest);

test.each([
  ['no bundle, official servers out of reach', 'offline', 'empty', {}, true],
  ['no bundle, official servers in reach', 'online', 'empty', {}, false],
  ['no bundle, but a mirror', 'offline', 'empty', { TRIVET_MIRROR: 'daocloud' }, false],
  ['a bundle', 'offline', 'full', {}, false],
] as const)('npm run demo: %s', (_, network, cache, more, compiles) => {
  const env = {
    PATH: `${join(scratch, network)}:${process.env.PATH}`,
    XDG_CACHE_HOME: join(scratch, cache),
    TRIVET_MIRROR: undefined,
    TRIVET_REGISTRY: undefined,
    ...more,
  };
  const { status, stderr } = runSync(process.execPath, [join(packageRoot(), 'demo/must-compile.ts')], { env });
  expect({ status, stderr }).toEqual({ status: compiles ? 0 : 1, stderr: '' });
});
