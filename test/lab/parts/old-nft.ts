/** Reads the rules of a practice host with the nft of older distributions, which crashes on what it does not know. */

import { expect } from 'vitest';
import { cachedImage } from '../../../src/lab/image.ts';
import { labHostId } from '../../../src/lab/lab-names.ts';
import { runTool } from '../../../src/lab/run-tool.ts';
import { emit } from '../on-lab.ts';

export async function expectOldNftToRead(lab: string, hosts: readonly string[]): Promise<void> {
  for (const release of ['bullseye', 'bookworm'] as const) {
    const root = await cachedImage({ release, packages: ['nftables'] }, { emit });
    for (const host of hosts) {
      const rules = await runTool(['ip', 'netns', 'exec', labHostId(lab, host), 'chroot', root, 'nft', 'list', 'ruleset']);
      for (const table of ['ip kube-proxy', 'ip trivet-pods']) expect(rules).toContain(`table ${table}`);
    }
  }
}
