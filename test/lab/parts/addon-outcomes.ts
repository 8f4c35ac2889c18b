/** An add-on is ready only if its Jobs have succeeded, its custom resources work, and all changes of its files have arrived. */

import { mkdirSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { definition, job, object, outcomeLab, report } from './outcome-lab.ts';

const text = (...objects: readonly object[]) => objects.map((one) => JSON.stringify(one)).join('\n---\n');
const secret = (...keys: readonly string[]) =>
  object('v1', 'Secret', 'users', { stringData: Object.fromEntries(keys.map((key) => [key, 'x'])) });

export function addonOutcomes(name: string): void {
  const { file, set, run, kubectl, write, refusal, bundle } = outcomeLab(name);
  const entry = (addon: { name: string; [key: string]: unknown }) => {
    set('addons', [addon]);
    onTestFinished(async () => void (await run('addon', 'remove', addon.name, '--delete-data')), 300_000);
  };
  const keys = async () => Object.keys(JSON.parse(await kubectl("get secret users -o 'jsonpath={.data}'")));

  test('manifests: a Job that fails and vanishes is no success, a revoked key goes, and a custom resource must be ready', async () => {
    const migration = (code: number) => job('migration', `exit ${code}`, { ttlSecondsAfterFinished: 0 });
    entry({ name: 'own', manifests: [write('own.yaml', text(secret('ann', 'bob'), migration(1)))], timeoutSeconds: 25 });
    expect(await refusal('up')).toContain('Job migration has failed');
    write('own.yaml', text(secret('ann'), migration(0)));
    expect(JSON.parse(await run('up', '-o', 'json')).destroys).toEqual([expect.stringContaining('bob in the Secret default/users')]);
    expect(await keys()).toEqual(['ann']);
    write('own.yaml', text(secret('ann'), definition('Queue'), object('example.org/v1', 'Queue', 'a')));
    const operator = expect
      .poll(() => kubectl(report('queue a', 'False', 'no disk')), { timeout: 90_000, interval: 500 })
      .toContain('patched');
    expect((await Promise.all([refusal('up'), operator]))[0]).toContain('Queue a is not ready: no disk');
    await run('up', '--workload-timeout', '0');
  });

  test('a chart: a new field in crds arrives, a revoked key goes, and the Job of this revision counts', async () => {
    const chart = join(dirname(file), 'chart');
    const version = (fields: readonly string[], users: readonly string[], code: number) => {
      const spec = Object.fromEntries(fields.map((field) => [field, field]));
      write('chart/crds/a.yaml', text(definition('Topic', fields)));
      const later = '{{- if lookup "v1" "Namespace" "" "default" }}\nstringData: { found: x }\n{{- end }}';
      write('chart/templates/found.yaml', `apiVersion: v1\nkind: Secret\nmetadata: { name: found }\n${later}\n`);
      const migration = job('migration-{{ .Release.Revision }}', `exit ${code}`);
      write('chart/templates/all.yaml', text(secret(...users), migration, object('example.org/v1', 'Topic', 'a', { spec })));
    };
    for (const folder of ['crds', 'templates']) mkdirSync(join(chart, folder), { recursive: true });
    write('chart/Chart.yaml', 'apiVersion: v2\nname: chart\nversion: 1.0.0\n');
    version(['size'], ['ann', 'bob'], 0);
    await bundle('--helm', '--addon', 'metallb');
    await kubectl('delete crd topics.example.org --ignore-not-found');
    entry({ name: 'chart', chart });
    await run('up');
    const found = () => kubectl("get secret found -o 'jsonpath={.data.found} {.metadata.resourceVersion}'");
    const before = await found();
    version(['size', 'colour'], ['ann'], 1);
    expect(await refusal('up')).toContain('Job migration-2 has failed');
    expect([before.slice(0, 4), await found()]).toEqual([btoa('x'), before]);
    expect([await keys(), await kubectl("get topic a -o 'jsonpath={.spec.colour}'")]).toEqual([['ann'], 'colour']);
  });
}
