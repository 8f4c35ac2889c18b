import { expect, test } from 'vitest';
import { bind, clusterFile, specOf } from '../../../test/fake-host/rehearsal.ts';
import { sections } from '../../../test/fake-host/survey-answers.ts';
import { otherAuthorities } from './other-authorities.ts';

const cluster = bind(specOf(clusterFile({ masters: 3, workers: 0 })), undefined);
const withEtcdCas = (digests: Readonly<Record<string, string>>) =>
  otherAuthorities({
    cluster,
    hosts: cluster.hosts,
    read: async ({ name }, fact) => fact.parse({ code: 0, stdout: sections({ etcd: digests[name] ?? '' }).stdout ?? '', stderr: '' }),
  });

test('otherAuthorities: the members of an external etcd that have data must have one CA', async () => {
  expect(await withEtcdCas({ m1: 'a', m2: 'a' })).toEqual([]);
  expect(await withEtcdCas({ m1: 'a', m2: 'b', m3: 'a' })).toMatchObject([
    { code: 'FOREIGN_CLUSTER', message: expect.stringContaining('one CA on m1, m3 and another on m2') },
  ]);
});
