/**
 * Records the drills of docs/drill-results.md, one cluster for each scheme, and with `picture` that of the READMEs:
 * `node bench/drills.ts [--overloaded] [SCHEME…]`. With --overloaded, only the cells that are empty or that overload left inconclusive.
 * With `--name LAB` and its scheme, on the cluster of a running lab.
 */

import { join } from 'node:path';
import { parseArgs } from 'node:util';
import { drills } from '../src/drill/drills/drills.ts';
import { labDirectories } from '../src/lab/lab-directories.ts';
import { requireLab } from '../src/lab/lab-file.ts';
import { everyScheme } from '../src/schemes/schemes.ts';
import { removeLab } from './parts/bench-lab.ts';
import { untilHealthy } from './parts/cluster-state.ts';
import { loadDrillResults, spoiledByOverload } from './parts/drill-result.ts';
import { attempt, interruptible } from './parts/interruptible.ts';
import { timedRun, trivetProgram } from './parts/timed-run.ts';
import { type Variant, variantName } from './parts/variant.ts';
import { labWithVariant } from './parts/variant-lab.ts';

const variants: readonly Variant[] = [
  ...(['nft', 'proxy'] as const).map((backend) => ({ scheme: 'local-care', backend }) as const),
  { scheme: 'vip-on-masters', proxy: 'none' },
  ...(['vip-on-masters', 'external-pair', 'local-proxy'] as const).flatMap((scheme) =>
    (['haproxy', 'nginx'] as const).map((proxy) => ({ scheme, proxy })),
  ),
];
const { values, positionals: wanted } = parseArgs({
  allowPositionals: true,
  options: { overloaded: { type: 'boolean' }, name: { type: 'string' } },
});
const choices = [...variants.map(variantName), 'picture'];
const unknown = wanted.filter((name) => !choices.includes(name));
if (unknown.length > 0) {
  console.error(`cannot record ${unknown.join(', ')}; choose from ${choices.join(', ')}`);
  process.exit(2);
}
const kept = values.overloaded ? (await loadDrillResults()).filter((result) => !spoiledByOverload(result)) : [];
const isWanted = (name: string): boolean => wanted.length === 0 || wanted.includes(name);

await interruptible(180, async (signal) => {
  const record = async (variant: Variant, runs: readonly (readonly string[])[], use: '--take' | '--proof'): Promise<void> => {
    const { name } = values;
    const lab =
      name === undefined
        ? await labWithVariant({ name: 'bench-drills', bundle: undefined, variant, keep: false }, signal)
        : { lab: await requireLab(name), clusterFile: labDirectories(name).clusterFile, made: false };
    try {
      for (const args of runs) {
        await attempt(`${variantName(variant)}: ${args[0]}`, signal, async () => {
          await untilHealthy(lab.clusterFile, 3, { deadlineSeconds: 180, settleSeconds: 5, signal });
          const { stdout } = await timedRun([trivetProgram, 'drill', 'run', ...args, '-f', lab.clusterFile, '-y', '-o', 'json'], signal);
          const [{ recording, reasons }] = JSON.parse(stdout).drills;
          if (recording === undefined) throw new Error(reasons.join('; '));
          const taken = await timedRun([process.execPath, join(import.meta.dirname, 'drill-docs.ts'), use, recording], signal);
          console.error(taken.stdout + taken.stderr, reasons);
          if (taken.code !== 0) throw new Error(`${recording} refutes a claim, or could not be stored`);
        });
      }
    } finally {
      await removeLab(lab, false);
    }
  };
  for (const variant of variants.filter((one) => isWanted(variantName(one)))) {
    const claims = everyScheme.find((scheme) => scheme.variant === variantName(variant))?.survives ?? [];
    const runs = drills
      .filter(({ refutes }) => refutes !== undefined && claims.includes(refutes))
      .filter(({ name }) => !kept.some(({ recording: { header } }) => header.scheme === variantName(variant) && header.drill === name))
      .map(({ name }) => [name, '--half-rate']);
    if (runs.length > 0) await record(variant, runs, '--take');
  }
  if (isWanted('picture') && !values.overloaded)
    await record({ scheme: 'local-care', backend: 'nft', nodeFailover: 'fast' }, [['machine-power-off', '--application']], '--proof');
});
