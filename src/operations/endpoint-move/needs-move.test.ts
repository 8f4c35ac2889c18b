import { expect, test } from 'vitest';
import { bind, clusterFile, specOf } from '../../../test/fake-host/rehearsal.ts';
import { leftEndpoint, moveRecord, recorded } from '../../components/endpoint-move/move-record.ts';
import { foundCluster } from '../../components/nodes/found-cluster.ts';
import type { ReadFact } from '../../model/fact.ts';
import { needsMove } from './needs-move.ts';

const running = clusterFile({ masters: 3, workers: 1 });
const wanted = bind(specOf(running.replace('controlPlaneEndpoint: { address: 192.0.2.100 }', 'scheme: local-care')), undefined);

test.each([
  ['another endpoint', {}, true],
  ['an interrupted move', { [moveRecord.name]: {} }, true],
  ['an old endpoint that is kept', { [moveRecord.name]: { keepsFormer: true } }, false],
  ['a file from before the last move', { [leftEndpoint.name]: recorded(wanted, '') }, false],
  ['the endpoint that the hosts have', { 'endpoint-as-built': { scheme: 'local-care/nft' } }, false],
])('needsMove: %s', async (_, found, expected) => {
  const facts: Readonly<Record<string, unknown>> = {
    'cluster-traces': { hasReceipt: true, clusterName: wanted.name },
    'endpoint-as-built': { scheme: 'vip-on-masters/none' },
    [foundCluster.name]: { file: running },
    ...found,
  };
  const read: ReadFact = async (_, { name }) => JSON.parse(JSON.stringify(facts))[name.split(' ')[0] ?? ''];
  expect(await needsMove(wanted, read)).toBe(expected);
});
