import { expect, test } from 'vitest';
import { bind, clusterFile, specOf } from '../../../test/fake-host/rehearsal.ts';
import { siteOf } from '../../../test/fake-host/site.ts';
import { sections } from '../../../test/fake-host/survey-answers.ts';
import type { RunResult } from '../../model/connection.ts';
import type { ReadFact } from '../../model/fact.ts';
import { lastBackup } from './last-backup.ts';

const file = clusterFile({ masters: 1, workers: 0 });
const installed = { 'backup-state': sections({ id: 'a', age: '3600' }) };
const silent = { ...installed, 'backup-readiness': { code: 1, stderr: 'etcd does not answer on m1' } };

/** `answers`: by the first word of a fact's name; other commands fail. */
async function outcome(answers: Readonly<Record<string, Partial<RunResult>>>, text = file) {
  const cluster = bind(specOf(text), undefined);
  const read: ReadFact = async (_, { name, parse }) =>
    parse({ code: 0, stdout: '', stderr: '', ...(answers[name.replace(/ .*/, '')] ?? { code: 1 }) });
  const { stages, destroys } = await lastBackup(
    siteOf(cluster, () => Promise.reject(new Error('it only reads'))),
    read,
  );
  const plans = stages.flatMap(({ phases }) =>
    phases.flatMap((phase) => phase.hosts(cluster).map((host) => phase.plan({ cluster, host, read }))),
  );
  return [...(await Promise.all(plans)).flat().map(({ action }) => action), ...destroys];
}

const optional = (verb: string) => [
  { argv: expect.arrayContaining([expect.stringContaining(`"$1" backup ${verb}`)]), optional: expect.any(String) },
];

test('lastBackup: from an etcd that works, and a failure does not stop the reset', async () => {
  const works = { ...installed, 'backup-readiness': { stdout: 'member 9 9 9\n' } };
  expect(await outcome(works)).toMatchObject(optional('take'));
  expect(await outcome(works, file.replace('spec:\n', 'spec:\n  backup: { every: never }\n'))).toEqual([]);
});

test('lastBackup: from the disk of a member that does not answer', async () => {
  const disk = { 'database-bytes': { stdout: '20480' }, 'disk-inspect': { stdout: 'state 1001 801 20480 a 2 9\n' } };
  expect(await outcome({ ...silent, ...disk })).toMatchObject(optional('recover'));
});

test('lastBackup: names what is lost without one; hosts without a cluster lose nothing', async () => {
  expect(await outcome(silent)).toEqual(['the changes of the last 60 min, as no backup can be made: etcd does not answer on m1']);
  expect(await outcome({})).toEqual([]);
});
