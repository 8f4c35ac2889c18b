/** Implements trivet clusters. Connects to no host. */

import { existsSync } from 'node:fs';
import { labDirectories } from '../../lab/lab-directories.ts';
import { labNames } from '../../lab/lab-down.ts';
import { masters } from '../../model/cluster.ts';
import { alignColumns } from '../../model/text.ts';
import { keptFile, keptNames, originOf, readKept } from '../kept-clusters.ts';
import { type OutputFormat, printResult } from '../print-result.ts';

export async function clusters({ output }: { readonly output?: OutputFormat }): Promise<void> {
  const kept = await Promise.all(
    (await keptNames()).map(async (name) => ({ name, lab: false, file: await originOf((await keptFile(name)) ?? '') })),
  );
  const labs = (await labNames())
    .map((name) => ({ name, lab: true, file: labDirectories(name).clusterFile }))
    .filter(({ file }) => existsSync(file));
  const newer = new Set<string>();
  const found = await Promise.all(
    [...kept, ...labs].map(async (one) => {
      const result = await readKept(one.file);
      const spec = result?.kind === 'ok' ? result.spec : undefined;
      if (result?.kind === 'problems' && result.problems[0]?.message.includes('a newer trivet')) newer.add(one.file);
      return {
        ...one,
        version: spec?.kubernetes.version,
        hosts: spec?.hosts.length,
        controlPlane: spec && masters(spec).map(({ address }) => address),
      };
    }),
  );
  const rows = found.map(({ name, lab, version, hosts = '-', file }) => [
    lab ? `${name} (lab)` : name,
    version ?? (newer.has(file) ? 'of a newer trivet' : 'invalid file'),
    String(hosts),
    file,
  ]);
  const table = alignColumns([['NAME', 'VERSION', 'HOSTS', 'FILE'], ...rows]).join('\n');
  const text =
    found.length === 0
      ? 'no clusters yet: trivet up records each one on this computer'
      : `${table}\n\nchoose one with -f FILE${kept.length === 0 ? '' : ', or --cluster NAME'}`;
  await printResult(output, { data: { clusters: found }, text: () => `${text}\n`, names: () => found.map(({ name }) => name) });
}
