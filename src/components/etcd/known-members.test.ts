import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { runProgram } from '../../../test/fake-host/run-program.ts';
import { memberAt } from './etcd-members.ts';
import { parseKnownMembers } from './known-members.ts';
import { lostRaftLog } from './lost-raft-log.ts';

test('parseKnownMembers: what the last of three members of etcd 3.7.4 answers', () => {
  const captured = `[{"id":7059799375513725458,"peerURLs":["http://127.0.0.3:2380"],"name":"m3","clientURLs":["http://127.0.0.3:2379"]},{"id":7616583982444832909,"peerURLs":["http://127.0.0.1:2380"],"name":"m1","clientURLs":["http://127.0.0.1:2379"]},{"id":11417610130673999598,"peerURLs":["http://127.0.0.2:2380"],"name":"m2","clientURLs":["http://127.0.0.2:2379"]}]
`;
  const members = parseKnownMembers(captured);
  expect(members.map(({ name, learner }) => `${name} ${learner}`)).toEqual(['m3 false', 'm1 false', 'm2 false']);
  expect(memberAt(members, '127.0.0.2')?.name).toBe('m2');
});

test('lostRaftLog: finds the panic of a member that has lost its data among the stack traces of its last runs', () => {
  const panics = (log: string) => {
    const [, , program = ''] = lostRaftLog('hosted').argv;
    return runProgram(program, [], { journalctl: `cat << 'END'\n${log}\nEND` }).status === 0;
  };
  const panic = 'panic: tocommit(38) is out of range [lastIndex(0)]. Was the raft log corrupted, truncated, or lost?';
  expect(panics(`starting an etcd server\n${panic}\n\ngoroutine 124 [running]:\ngo.uber.org/zap/zapcore.CheckWriteAction.OnWrite`)).toBe(
    true,
  );
  expect(panics('starting an etcd server\nready to serve client requests')).toBe(false);
});

test('lostRaftLog: a database without a log beside it, unless the manifest names another place for the log', () => {
  const root = mkdtempSync(join(tmpdir(), 'trivet-raft-log-'));
  const { argv, parse } = lostRaftLog('stacked');
  const state = () => {
    const { status, stdout } = runProgram(String(argv[2]).replaceAll(/ (\/var|\/etc)/g, ` ${root}$1`), [], {});
    return parse({ code: status ?? 1, stdout, stderr: '' });
  };
  mkdirSync(join(root, 'etc/kubernetes/manifests'), { recursive: true });
  mkdirSync(join(root, 'var/lib/etcd/member/wal'), { recursive: true });
  expect(state()).toBeUndefined();
  rmSync(join(root, 'var/lib/etcd/member/wal'), { recursive: true });
  expect(state()).toBe('missing');
  writeFileSync(join(root, 'etc/kubernetes/manifests/etcd.yaml'), '    - --wal-dir=/fast\n');
  expect(state()).toBeUndefined();
  rmSync(root, { recursive: true });
});
