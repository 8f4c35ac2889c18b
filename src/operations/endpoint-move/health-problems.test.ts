import { expect, test } from 'vitest';
import { bind, clusterFile, specOf } from '../../../test/fake-host/rehearsal.ts';
import type { EndpointMove } from '../../components/endpoint-move/endpoint-move.ts';
import type { ReadFact } from '../../model/fact.ts';
import { healthProblems } from './health-problems.ts';

const cluster = bind(specOf(clusterFile({ masters: 3, workers: 1 })), undefined);
const joined = ['m1', 'm2', 'w1'];
const layout = { scheme: cluster.scheme, schemeOptions: cluster.schemeOptions, endpoint: cluster.endpoint };
const move: EndpointMove = { from: layout, to: layout, back: false, servers: { from: '', to: '' }, members: joined, former: [] };

/** `dead`: the host whose etcd and apiserver have stopped. */
async function problems(dead?: string): Promise<readonly string[]> {
  const section = (title: string, text: string) => `\n==section ${title}\n${text}\n`;
  const items = joined.map((name) => ({ metadata: { name }, status: { conditions: [{ type: 'Ready', status: 'True' }] } }));
  const members = ['m1', 'm2'].map((name, index) => ({ ID: String(index + 1), name }));
  const alive = members.filter(({ name }) => name !== dead);
  const read: ReadFact = async (host, fact) => {
    const answers: Readonly<Record<string, string>> = {
      'host-health': section('requests', `endpoint 200\napiserver ${host.name === dead ? '000' : '200'}`),
      'apiserver-view': `1795257621.5\n${JSON.stringify({ kind: 'NodeList', items })}\n==list listed\n`,
      'etcd-view': `${JSON.stringify({ members })}\n${alive.map(({ ID }) => JSON.stringify({ header: { member_id: ID }, version: '3.6.5', leader: '1' })).join('\n')}\n`,
    };
    return fact.parse({ code: 0, stdout: answers[fact.name.split(' ')[0] ?? ''] ?? '', stderr: '' });
  };
  return (await healthProblems(cluster, move, read)).map(({ check, message }) => `${check}: ${message}`);
}

test('healthProblems: none for hosts that are still to join; a dead member is named before anything changes', async () => {
  expect(await problems()).toEqual([]);
  expect(await problems('m2')).toEqual(['apiservers: the apiserver is not ready (no answer)', 'etcd: etcd member m2 does not answer']);
});
