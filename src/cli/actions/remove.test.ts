import { expect, test } from 'vitest';
import { bind, clusterFile, specOf } from '../../../test/fake-host/rehearsal.ts';
import { linesNote, returnNote } from './remove.ts';

const { hosts } = bind(specOf(clusterFile({ masters: 3, workers: 1 })), undefined);
const leaving = (...names: readonly string[]) => hosts.filter(({ name }) => names.includes(name)).map((host) => ({ host }));

test('returnNote: the command that adds the hosts again', () => {
  expect(returnNote(leaving('m3'))).toEqual(['to add it again: trivet join --master m3=192.0.2.13']);
  expect(returnNote(leaving('m3', 'w1'))).toEqual(['to add them again: trivet join --master m3=192.0.2.13 --worker w1=192.0.2.21']);
});

test('linesNote: one host has one line', () => {
  expect(linesNote(['m3'], 'cluster.yaml', true)).toEqual(['its line was deleted from cluster.yaml']);
  expect(linesNote(['m3', 'w1'], undefined, false)).toEqual(['now delete their lines from your command line']);
});
