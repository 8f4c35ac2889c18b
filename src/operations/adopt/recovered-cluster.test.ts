import { expect, test } from 'vitest';
import { bind, clusterFile, specOf } from '../../../test/fake-host/rehearsal.ts';
import { connectionFlags } from '../../cli/cluster-options.ts';
import { type MoveRecord, moveRecord } from '../../components/endpoint-move/move-record.ts';
import { foundCluster } from '../../components/nodes/found-cluster.ts';
import type { Connect } from '../../model/connection.ts';
import { Failure } from '../../model/failure.ts';
import { completedMarker } from '../../model/receipt.ts';
import { portableClusterFile } from '../../spec/portable-cluster-file.ts';
import { recoveredCluster } from './recovered-cluster.ts';

const before = specOf(clusterFile({ masters: 3, workers: 1 }));
const after = specOf(clusterFile({ masters: 3, workers: 1 }).replace('192.0.2.100', '192.0.2.101'));
const side = ({ schemeOptions, endpoint }: typeof before) => ({ schemeOptions, endpoint, server: 'apiserver.cluster.local:6443' });
const record: MoveRecord = { former: side(before), next: side(after), file: portableClusterFile(after), balancers: [] };

/** m1 is off. `kept`: in the cluster. `moving`: on m3 only, as the others were not reached before the kill. */
function recover(kept: string, moving?: MoveRecord) {
  const connect: Connect = async (host) => {
    if (host.name === 'm1') throw new Failure('CONNECTION_TIMEOUT', 'no route to host', { host: host.name });
    const run = async (argv: readonly string[]) => {
      const is = (fact: { readonly argv: readonly string[] }) => fact.argv.join('\n') === argv.join('\n');
      const answer = is(foundCluster)
        ? `\n==section file\n${kept}\n`
        : is(moveRecord) && host.name === 'm3'
          ? JSON.stringify(moving ?? '')
          : '';
      const stdout = argv.includes(completedMarker) ? `${completedMarker}\n/etc/kubernetes/admin.conf\n` : answer === '""' ? '' : answer;
      return { code: 0, stdout, stderr: '' };
    };
    const unused = async () => expect.unreachable('nothing changes on the hosts');
    return { host, run, write: unused, read: unused, upload: unused, download: unused, hold: unused, close: async () => undefined };
  };
  const cluster = bind(before, undefined);
  return recoveredCluster(
    { cluster, connect, signal: new AbortController().signal },
    (spec) => connectionFlags(spec, { user: 'admin' }),
    '/home/operator',
  );
}

test('recoveredCluster: the file that the cluster keeps, with this operator’s login', async () => {
  const found = await recover(portableClusterFile(before));
  expect([found?.spec.endpoint.address, found?.spec.hosts[0]?.ssh.user, found?.notes]).toEqual(['192.0.2.100', 'admin', []]);
  expect(await recover('')).toBeUndefined();
});

test('recoveredCluster: while the endpoint moves, the file of the move, and how to go on', async () => {
  for (const kept of ['', portableClusterFile(before)]) {
    const found = await recover(kept, record);
    expect([found?.spec.endpoint.address, found?.notes]).toEqual([
      '192.0.2.101',
      [
        'its endpoint is being moved from vip-on-masters/none at 192.0.2.100:6443 to vip-on-masters/none at 192.0.2.101:6443',
        '  to go on: trivet endpoint move --to vip-on-masters/none --vip 192.0.2.101',
        '  to go back: trivet endpoint rollback',
      ],
    ]);
  }
});
