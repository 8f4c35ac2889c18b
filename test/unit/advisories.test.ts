import { expect, test } from 'vitest';
import { advisories, pinnedPrograms } from '../../build/pinned-programs.ts';

const modules = [
  { source: 'example.org/a', version: '1.0.0' },
  { source: 'example.org/b', version: '2.0.0' },
];
const answering =
  (body: object, status = 200) =>
  async () =>
    Response.json(body, { status });

test('pinnedPrograms: knows the source of every image, and the version of its module', () => {
  expect(pinnedPrograms()).toEqual(
    expect.arrayContaining([
      { source: 'github.com/traefik/traefik/v3', version: expect.stringMatching(/^3\.\d+\.\d+$/) },
      { source: 'github.com/prometheus/prometheus', version: expect.stringMatching(/^0\.\d+\.\d+$/) },
    ]),
  );
});

test('advisories: names those that are not accepted', async () => {
  const ask = answering({ results: [{}, { vulns: [{ id: 'GO-1' }, { id: 'GO-2' }] }] });
  expect(await advisories(modules, ['GO-1'], ask)).toEqual(['example.org/b 2.0.0: https://osv.dev/vulnerability/GO-2']);
});

test('advisories: no answer is not a clean result', async () => {
  await expect(advisories(modules, [], answering({}, 503))).rejects.toThrow('status 503');
  await expect(advisories(modules, [], answering({ results: [{}] }))).rejects.toThrow('every module');
});
