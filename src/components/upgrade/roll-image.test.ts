/** Runs roll-image.sh with a fake kubectl. */

import { describe, expect, test } from 'vitest';
import { runProgram } from '../../../test/fake-host/run-program.ts';
import { shellProgram } from '../shell-program.ts';

const commands = (calls: readonly string[]) =>
  calls.map((call) => call.replace(/^kubectl .*?(?= (?:get|patch|drain|set|rollout) )/, '').trim());

describe('roll-image.sh', () => {
  const run = (args: readonly string[], fails = '') =>
    runProgram(
      shellProgram('components/upgrade/roll-image.sh', {
        ...{ target: 'daemonset/kube-proxy', container: 'kube-proxy', seconds: 60 },
        ...{ image: 'k/kube-proxy:v1.35.12', former: 'k/kube-proxy:v1.34.4' },
      }),
      args,
      {
        kubectl: `case "$*" in
  *' set image '*) for last; do :; done; echo "\${last#*=}" > "$state" ;;
  *' rollout status '*) ! grep -q '${fails || 'nothing'}' "$state" ;;
  *jsonpath*) cat "$state" 2> /dev/null || echo k/kube-proxy:v1.34.4 ;;
  *'get pods'*) printf 'kube-proxy-a 0/1 CrashLoopBackOff\\nkube-proxy-b 1/1 Running 0\\ncoredns-c 0/1 Pending\\n' ;;
esac`,
        sleep: '',
      },
    );

  test('waits until the pods run with the new image; restores the former one if they do not', () => {
    expect(run([])).toMatchObject({ status: 0, stdout: '' });
    expect(run(['--check']).status).toBe(1);
    const failed = run([], 'v1.35.12');
    expect(failed).toMatchObject({
      status: 1,
      stdout: 'kube-proxy-a 0/1 CrashLoopBackOff\ndaemonset/kube-proxy runs with k/kube-proxy:v1.34.4 again\n',
    });
    expect(commands(failed.calls).filter((call) => call.startsWith('set'))).toEqual([
      'set image daemonset/kube-proxy kube-proxy=k/kube-proxy:v1.35.12',
      'set image daemonset/kube-proxy kube-proxy=k/kube-proxy:v1.34.4',
    ]);
  });
});
