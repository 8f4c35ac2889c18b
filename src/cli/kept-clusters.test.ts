import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, test } from 'vitest';
import { clusterFile, specOf } from '../../test/fake-host/rehearsal.ts';
import { forgetOnThisComputer, keepOnThisComputer, keepOrigin, keptFile, keptNames, originOf } from './kept-clusters.ts';

const before = process.env.XDG_STATE_HOME;
let state = '';
beforeEach(() => {
  state = mkdtempSync(join(tmpdir(), 'trivet-kept-'));
  process.env.XDG_STATE_HOME = state;
});
afterEach(() => {
  if (before === undefined) delete process.env.XDG_STATE_HOME;
  else process.env.XDG_STATE_HOME = before;
  rmSync(state, { recursive: true });
});

test('the only kept cluster file is used, until reset', async () => {
  const one = specOf(clusterFile({ masters: 3, workers: 1, name: 'one' }));
  expect(await keptFile()).toBeUndefined();
  await keepOnThisComputer({ ...one, lab: 'practice' });
  expect(await keptFile()).toBeUndefined();
  await keepOnThisComputer(one);
  expect(specOf(readFileSync((await keptFile()) ?? '', 'utf8'))).toEqual(one);
  await keepOnThisComputer({ ...one, name: 'two' });
  await expect(keptFile()).rejects.toMatchObject({
    code: 'CLUSTER_FILE_MISSING',
    findings: ['one', 'two'],
  });
  expect(await keptFile('two')).toMatch(/two\.yaml$/);
  await expect(keptFile('../clusters/two')).rejects.toMatchObject({ message: 'trivet knows no cluster ../clusters/two' });
  await forgetOnThisComputer({ ...one, name: 'two' });
  expect(await keptFile()).toMatch(/one\.yaml$/);
});

test('originOf: the operator’s own file, as long as it describes that cluster', async () => {
  const text = clusterFile({ masters: 3, workers: 1, name: 'one' });
  const own = join(state, 'own.yaml');
  writeFileSync(own, text);
  await keepOnThisComputer(specOf(text));
  const kept = (await keptFile()) ?? '';
  expect(await originOf(kept)).toBe(kept);
  await keepOrigin(specOf(text), own);
  expect(await originOf(kept)).toBe(own);
  writeFileSync(own, text.replaceAll('192.0.2.', '198.51.100.'));
  expect(await originOf(kept)).toBe(kept);
  rmSync(own);
  expect(await originOf(kept)).toBe(kept);
});

test('clusters with the same name on other hosts are kept side by side', async () => {
  const text = clusterFile({ masters: 3, workers: 1, name: 'kubernetes' });
  const [first, second] = [specOf(text), specOf(text.replaceAll('192.0.2.', '198.51.100.'))];
  expect(await keepOnThisComputer(first)).toBe('kubernetes');
  expect(await keepOnThisComputer(second)).toBe('kubernetes-2');
  await forgetOnThisComputer({ ...first, lab: 'practice' });
  expect(await keptNames()).toEqual(['kubernetes', 'kubernetes-2']);
  await forgetOnThisComputer(first);
  await forgetOnThisComputer(first);
  expect(await keepOnThisComputer({ ...second, hosts: second.hosts.slice(0, 3) })).toBe('kubernetes-2');
  expect(await keptNames()).toEqual(['kubernetes-2']);
});
