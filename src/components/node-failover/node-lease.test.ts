import { expect, test } from 'vitest';
import { runProgram } from '../../../test/fake-host/run-program.ts';
import { shellProgram } from '../shell-program.ts';

/** Returns the seconds at which the program renews a lease whose kubelet stops at `last`. `slow`: from then on, only patient requests succeed. */
function renewals(last: number, until: number, slow = false): number[] {
  const now = '$(cut -d . -f 1 "$clock")';
  const { stderr } = runProgram(shellProgram('components/node-failover/node-lease.sh', { node: 'm1' }), [], {
    sed: 'echo https://endpoint',
    sleep: `[ ${now} -lt ${until} ] || kill $PPID`,
    curl: `case "$*" in *'--max-time 10'*) ;; *) ! ${slow} || [ ${now} -le ${last} ] || exit 28 ;; esac
case "$*" in
  *PATCH*) echo "$*" > $state; echo ${now} >&2 ;;
  *) [ ${now} -gt ${last} ] || echo "\\"renewTime\\":\\"${now}\\"" > $state ;;
esac; cat $state`,
  });
  return stderr.split('\n').filter(Boolean).map(Number);
}

test('node-lease.sh covers a late kubelet within seconds, and for two minutes only', () => {
  const times = renewals(10, 140);
  expect([times[0], times.at(-1), times.length]).toEqual([12, 127, 47]);
});

test('node-lease.sh does not revive a node whose kubelet it has never seen', () => {
  expect([renewals(0, 10), renewals(0, 10, true)]).toEqual([[], []]);
});

test('node-lease.sh renews through a slow API every four seconds, and for two minutes only', () => {
  expect(renewals(10, 140, true)).toHaveLength(30);
});
