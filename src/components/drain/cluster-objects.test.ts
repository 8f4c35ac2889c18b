import { expect, test } from 'vitest';
import { fakeHost } from '../../../test/fake-host/fake-machine.ts';
import { curlAnswer, runProgram } from '../../../test/fake-host/run-program.ts';
import type { ReadFact } from '../../model/fact.ts';
import { list } from './cluster-objects.ts';

const page = (token: string | undefined, ...items: readonly number[]) =>
  curlAnswer(200, { kind: 'PodList', apiVersion: 'v1', metadata: { resourceVersion: '7', continue: token }, items });

function listed(second: string) {
  const curl = `case $* in *continue=*) ${second} ;; *) ${page('next', 1, 2)} ;; esac`;
  const read: ReadFact = async (_, { argv, parse }) => parse({ ...runProgram(argv[2] ?? '', argv.slice(4), { curl }), code: 0 });
  return list({ master: fakeHost('m1'), read }, '/api/v1/pods');
}

test('list joins the compressed pages, and never takes a part for the whole', async () => {
  expect(await listed(page(undefined, 3))).toEqual([1, 2, 3]);
  await expect(listed(curlAnswer(410, { message: 'expired', reason: 'Expired' }))).rejects.toThrow(
    'the pods cannot be listed: 410 expired',
  );
});
