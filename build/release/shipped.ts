/** The parts of bundles that need apt or Go, so that a release makes bundles on any computer. */

import { chmod, cp, mkdir } from 'node:fs/promises';
import { basename, dirname, join } from 'node:path';
import { withBuildLock } from '../../src/bundle/build-lock.ts';
import { buildLogPath, partsDirectory } from '../../src/bundle/bundle-paths.ts';
import { toolsPart } from '../../src/bundle/host-tools.ts';
import { testApplication } from '../../src/bundle/official/test-application.ts';
import { rcloneFile } from '../../src/bundle/rclone.ts';
import type { Architecture } from '../../src/model/bundle.ts';
import { defaultKubernetesVersion, versionsToBuild } from '../../src/versions/versions.ts';

export async function shipParts(architecture: Architecture, shipped: string): Promise<void> {
  const context = { parts: partsDirectory(), log: buildLogPath(), emit: () => undefined, signal: undefined };
  await mkdir(dirname(context.log), { recursive: true });
  const parts = await withBuildLock(context.parts, context, async () => [
    (await toolsPart(context, architecture, '')).directory,
    dirname((await rcloneFile(context, architecture, '')).source),
    (await testApplication(context, versionsToBuild(defaultKubernetesVersion), architecture)).directory,
  ]);
  for (const part of parts) {
    await cp(part, join(shipped, basename(part)), { recursive: true });
    await chmod(join(shipped, basename(part)), 0o755);
  }
}
