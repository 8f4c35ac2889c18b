/** Measures `trivet plan` with 200 and with 2,000 objects in an add-on, on a cluster of four hosts. */

import { readFile, writeFile } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { parseArgs } from 'node:util';
import { parseDocument } from 'yaml';
import { labWithCluster, removeLab } from './parts/bench-lab.ts';
import { interruptible } from './parts/interruptible.ts';
import { planObjectsTable } from './parts/planning-result.ts';
import { resultsDirectory, saveResult } from './parts/results.ts';
import { surroundings } from './parts/surroundings.ts';
import { trivetSucceeds } from './parts/timed-run.ts';

const { values } = parseArgs({
  options: {
    name: { type: 'string', default: 'bench-plan' },
    bundle: { type: 'string' },
    runs: { type: 'string', default: '3' },
    keep: { type: 'boolean', default: false },
    results: { type: 'string', default: resultsDirectory },
    'limit-minutes': { type: 'string', default: '30' },
  },
});

await interruptible(Number(values['limit-minutes']), async (signal) => {
  const benchLab = await labWithCluster({ name: values.name, bundle: values.bundle }, signal);
  const directory = dirname(benchLab.clusterFile);
  const [file, manifests] = [join(directory, 'many.yaml'), join(directory, 'many-objects.yaml')];
  const plans = async (expected: string) => {
    const times: number[] = [];
    for (let run = 1; run <= Number(values.runs); run++) {
      const { seconds, stdout } = await trivetSucceeds(['plan', '-f', file], signal);
      if (!stdout.includes(expected)) throw new Error(`the plan lacks "${expected}":\n${stdout.slice(0, 2000)}`);
      console.error(`  ${expected}: ${seconds.toFixed(1)} s`);
      times.push(seconds);
    }
    return times;
  };
  const measure = async (objects: number) => {
    await writeFile(manifests, manifestsOf(objects, 'first'));
    await trivetSucceeds(['up', '-f', file, '-y'], signal);
    const same = await plans('Nothing to do');
    await writeFile(manifests, manifestsOf(objects, 'second'));
    return { objects, same, changed: await plans('first → second') };
  };
  try {
    const document = parseDocument(await readFile(benchLab.clusterFile, 'utf8'));
    document.setIn(['spec', 'addons'], [{ name: 'many', manifests: [manifests], namespace: 'many' }]);
    await writeFile(file, document.toString());
    const result = { on: await surroundings(), small: await measure(200), large: await measure(2000) };
    await saveResult('plan-objects', result, values.results);
    console.log(planObjectsTable(result));
  } finally {
    await removeLab(benchLab, values.keep);
  }
});

function manifestsOf(count: number, release: string): string {
  const objects = Array.from({ length: count / 4 }, (_, index) => {
    const [name, data] = [`app-${index}`, { release, text: 'x'.repeat(500) }];
    const metadata = { name, labels: { release } };
    const template = { metadata: { labels: { name } }, spec: { containers: [{ name: 'hello', image: 'trivet.dev/hello:v1' }] } };
    return [
      { apiVersion: 'v1', kind: 'ConfigMap', metadata, data },
      { apiVersion: 'v1', kind: 'Secret', metadata, stringData: { password: `${release}-password-${index}` } },
      { apiVersion: 'v1', kind: 'ServiceAccount', metadata },
      { apiVersion: 'apps/v1', kind: 'Deployment', metadata, spec: { replicas: 0, selector: { matchLabels: { name } }, template } },
    ];
  });
  return objects
    .flat()
    .map((object) => JSON.stringify(object))
    .join('\n---\n');
}
