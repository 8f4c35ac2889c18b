/** Runs roll-image.sh and rollout.sh with a fake kubectl, whose DaemonSet replaces only the pods that are deleted. */

import { expect, test } from 'vitest';
import { runProgram } from '../../../test/fake-host/run-program.ts';
import { shellProgram } from '../shell-program.ts';

/** Each sleep takes 5 s. The pod of each node is a file with its revision; `off` is NotReady, and pods of `broken` never become ready. */
function run(args: readonly string[], broken = 'nothing') {
  const program = shellProgram('components/upgrade/roll-image.sh', {
    ...{ target: 'daemonset/kube-proxy', container: 'kube-proxy', stall: 15 },
    ...{ image: 'new', former: 'old' },
  });
  const prepared = `cd "\${PATH%%:*}"; clock=clock; echo 0 0 > clock; for name in image a b c off; do echo old > $name; done
sleep() { echo "$(deadline 5) 0" > clock; }`;
  const kubectl = `read -r image < image
case "$*" in
  *' set image '*) for last; do :; done; echo "\${last#*=}" > image ;;
  *' delete pods '*) for name; do case $name in [abc]) echo $image > $name ;; esac; done ;;
  *containers*) echo $image ;;
  *observedGeneration*) echo 2 2 4 uid 0 ;;
  *controllerrevisions*) printf 'other 9 x x x\\nuid 1 first x x\\nuid 2 %s x x\\n' $image ;;
  *'get nodes'*) printf 'node,%s,True\\n' a b c; echo node,off,Unknown ;;
  *'-o wide'*) printf 'kube-proxy-c 0/1 CrashLoopBackOff\\nkube-proxy-b 1/1 Running 0\\n' ;;
  *'get pods'*) for name in a b c off; do read -r hash < $name; [ $hash = ${broken} ] && ready=False || ready=True; echo "pod,$name,$ready,uid,$hash,,$name,$name,Running"; done ;;
esac`;
  const { status, stdout, calls } = runProgram(`${prepared}\n${program}`, args, { kubectl });
  const changes = calls.flatMap((call) => / ((?:set image|delete pods|patch) .*?)(?: --wait.*)?$/.exec(call)?.[1] ?? []);
  return { status, stdout, changes: changes.map((change) => change.replace('daemonset/kube-proxy kube-proxy=', '')) };
}

test('roll-image.sh: replaces the pods one by one with OnDelete, beside a node that is down, and for longer than its limit', () => {
  const { status, changes } = run([]);
  expect(status).toBe(0);
  expect(changes.map((change) => change.replace(' off', ''))).toEqual([
    'set image new',
    ...['c', 'b', 'a'].map((name) => `delete pods ${name}`),
    'delete pods',
  ]);
  expect(run(['--check']).status).toBe(1);
});

test('roll-image.sh: stops at the first pod that does not become ready, and restores the former image', () => {
  const { status, stdout, changes } = run([], 'new');
  expect(status).toBe(1);
  expect(stdout).toMatch(/kube-proxy-c 0\/1 CrashLoopBackOff\n.*daemonset\/kube-proxy runs with old again\n$/s);
  expect(changes.join()).not.toMatch(/ [ab]\b/);
});
