/** Runs the program that joins etcd, with a fake etcdctl. */

import { expect, test } from 'vitest';
import { runProgram } from '../../../test/fake-host/run-program.ts';
import { shellProgram } from '../shell-program.ts';

const url = (host: number) => `https://192.0.2.1${host}:2380`;
const member = (host: number, learner = false) => `8e9e05c52164694d, started, m${host}, ${url(host)}, ${url(host)}, ${learner}`;

/** m3 joins after m2. `lists`: what etcd answers, one after another; the last one stays. Returns the number of pauses before kubeadm. */
function pausesBeforeJoin(...lists: readonly (readonly string[])[]): number {
  const program = shellProgram('components/kubeadm/etcd-turn.sh', {
    own: url(3),
    earlier: `${url(1)} ${url(2)}`,
    endpoints: url(1),
    config: 'x',
    manifest: '/nonexistent',
  });
  const cases = lists.map((lines, index) => `${index === lists.length - 1 ? '*' : index + 1}) printf '${lines.join('\\n')}\\n' ;;`);
  const { status, calls } = runProgram(program, [], {
    etcdctl: `n=$(($(cat "$state" 2> /dev/null || echo 0) + 1)); echo $n > "$state"\ncase $n in ${cases.join(' ')} esac`,
    kubeadm: '',
    sleep: '',
  });
  expect([status, calls.at(-1)]).toEqual([0, 'kubeadm join phase etcd-join --config x']);
  return calls.filter((call) => call.startsWith('sleep')).length;
}

test('etcd-turn.sh: joins when the earlier hosts vote', () => {
  expect(pausesBeforeJoin([member(1), member(2)])).toBe(0);
  expect(pausesBeforeJoin([member(1)], [member(1), member(2, true)], [member(1), member(2, true)], [member(1), member(2)])).toBe(3);
});

test('etcd-turn.sh: its own learner of an interrupted join does not stop it', () => {
  expect(pausesBeforeJoin([member(1), member(2), member(3, true)])).toBe(0);
});

test('etcd-turn.sh: does not wait forever for a host that fails, nor for an etcd that does not answer', () => {
  expect(pausesBeforeJoin([member(1)])).toBe(20);
  expect(pausesBeforeJoin([member(1), member(2, true)])).toBe(80);
  expect(pausesBeforeJoin([''])).toBe(80);
});
