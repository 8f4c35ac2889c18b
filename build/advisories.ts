/** `node build/advisories.ts`, before a release: exits 1 if a pinned program has an advisory. */

import { advisories, pinnedPrograms } from './pinned-programs.ts';

/** Ids of advisories that have no fix, or do not concern trivet's use of the program, each with the reason. */
const accepted: Readonly<Record<string, string>> = {};

const { pages = [], modules = [] } = Object.groupBy(pinnedPrograms(), ({ source }) => (source.startsWith('https:') ? 'pages' : 'modules'));
const found = await advisories(modules, Object.keys(accepted), fetch);
const lines = [
  ...found,
  found.length === 0
    ? `no advisory for ${modules.length} pinned modules`
    : 'raise these versions, or accept an advisory in build/advisories.ts',
  ...pages.map(({ source, version }) => `read for ${version}: ${source}`),
];
process.stdout.write(`${lines.join('\n')}\n`);
process.exitCode = Number(found.length > 0);
