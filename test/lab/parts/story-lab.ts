/** The lab of a file whose tests build on each other. After a failure, they can go on where it stopped: see keptLab. */

import { readFile, writeFile } from 'node:fs/promises';
import { beforeAll } from 'vitest';
import { type Variant, variantFile } from '../../../bench/parts/variant.ts';
import { labDown } from '../../../src/lab/lab-down.ts';
import { labUp } from '../../../src/lab/lab-up.ts';
import { emit, testBundle, trivetOk } from '../on-lab.ts';
import { endLabAfterAll, keptLab } from './end-lab.ts';

interface StoryLab {
  readonly masters: number;
  readonly workers: number;
  readonly lb?: number;
  /** Default: vip-on-masters. */
  readonly variant?: Variant;
  /** Default: `up`. */
  readonly create?: () => Promise<unknown>;
}

/** Registers the hooks, and writes `file` with the first three control-plane nodes. */
export function storyLab(name: string, file: string, { masters, workers, lb = 0, variant, create }: StoryLab): void {
  beforeAll(async () => {
    if ((await keptLab(name)) !== undefined) return;
    const bundle = await testBundle();
    await labDown(name, { emit });
    const { clusterFile } = await labUp({ name, shape: { masters, workers, etcd: 0, lb }, bundle, emit });
    await writeFile(file, variantFile(await readFile(clusterFile, 'utf8'), variant ?? { scheme: 'vip-on-masters', proxy: 'none' }));
    await (create?.() ?? trivetOk('up', '-f', file, '-y'));
  });
  endLabAfterAll(name, file);
}
