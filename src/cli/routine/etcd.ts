/** Implements trivet etcd. */

import { alignColumns, mebibytes } from '../../model/text.ts';
import { decideDefrag, defragmentedMembers, isFull } from '../../operations/defrag/decide.ts';
import { readEtcd } from '../../operations/inspect/read-etcd.ts';
import type { RunOptions } from '../change-cluster.ts';
import { changeCluster } from '../change-cluster.ts';
import { fitTerminal } from '../fit-terminal.ts';
import { printResult } from '../print-result.ts';
import { etcdLine, problemLines } from '../status-text.ts';
import { withCluster } from '../with-cluster.ts';

export async function etcdStatus(options: RunOptions): Promise<void> {
  await withCluster(options, { bundle: false, finds: true }, async (session) => {
    const { cluster } = session;
    const { etcd, members, alarms, findings } = await readEtcd(cluster, session.reader());
    const rows = members.map((one) => [
      one.name,
      !one.healthy ? 'down' : one.leader ? 'leader' : one.learner ? 'learner' : 'member',
      ...[one.dbBytes, one.dbBytesInUse, one.quotaBytes].map((bytes) => (bytes === 0 ? '-' : mebibytes(bytes))),
      ...[one.readMs, one.fsyncMs, one.peerMs].map((ms) => (ms === undefined ? '-' : `${Number(ms.toPrecision(2))} ms`)),
    ]);
    const table = alignColumns([['MEMBER', 'ROLE', 'SIZE', 'IN USE', 'QUOTA', 'READ', 'FSYNC P99', 'PEERS P99'], ...rows]).join('\n');
    const summary = `${etcdLine(etcd)}\nalarms: ${alarms.join(', ') || (members.length === 0 ? 'unknown' : 'none')}\n${problemLines(findings)}`;
    const data = { cluster: cluster.name, ...etcd, members, alarms, findings };
    await printResult(options.output, { data, text: () => `${table}\n\n${fitTerminal(summary, process.stdout)}` });
    if (findings.some(({ severity }) => severity === 'error')) process.exitCode = 1;
  });
}

export async function etcdDefrag(options: RunOptions): Promise<void> {
  await changeCluster(options, {
    command: 'etcd-defrag',
    bundle: false,
    decide: (session) => decideDefrag(session, undefined),
    present: ({ cluster, outcome }) => ({
      explanation: [
        ...outcome.map(
          ({ name, dbBytes, dbBytesInUse }) => `${name}: ${mebibytes(dbBytes)}, ${mebibytes(dbBytes - dbBytesInUse)} of it unused\n`,
        ),
        isFull(outcome) ? 'etcd is full: former versions of objects are dropped first, as Kubernetes does every five minutes.\n' : '',
        outcome.length < 3 ? 'etcd has no spare member: requests wait meanwhile.\n' : '',
      ].join(''),
      question: `Back up and defragment the etcd of ${cluster.name}?`,
      shows: 'explanation',
    }),
    report: async ({ cluster, outcome }, { seconds }, session) => {
      const after = await defragmentedMembers(cluster, session.reader());
      const members = outcome.map(({ id, name, dbBytes }) => ({
        name,
        bytesBefore: dbBytes,
        bytesAfter: after.find((one) => one.id === id)?.dbBytes ?? 0,
      }));
      const lines = members.map(({ name, bytesBefore, bytesAfter }) => `${name}: ${mebibytes(bytesBefore)} → ${mebibytes(bytesAfter)}\n`);
      return {
        text: `${lines.join('')}etcd is defragmented, and has no alarm\n`,
        json: { cluster: cluster.name, members, seconds, log: session.logFile },
      };
    },
  });
}
