/** Runs the scripts that use kubectl, with a fake one. */

import { describe, expect, test } from 'vitest';
import { runProgram } from '../../../test/fake-host/run-program.ts';
import { shellProgram } from '../shell-program.ts';

const commands = (calls: readonly string[]) =>
  calls.map((call) => call.replace(/^kubectl .*?(?= (?:get|patch|drain|set|rollout) )/, '').trim());

describe('node-turn.sh', () => {
  /** `silent`: the API does not answer requests whose text contains this. */
  const run = (verb: string, { version = 'v1.34.4', cordoned = '', marked = '', seconds = 60, pods = '', code = 0, silent = '' } = {}) => {
    const parameters = { node: 'w1', server: 'https://192.0.2.12:6443', version: 'v1.35.12', seconds, patience: 2 };
    const { status, calls } = runProgram(shellProgram('components/upgrade/node-turn.sh', parameters), verb.split(' '), {
      kubectl: `case "$*" in
  *${silent || 'nothing'}*) echo 'Unable to connect to the server' >&2; exit 1 ;;
  *kubeletVersion*Ready*unschedulable*annotations*) printf %s '${version},True,${cordoned},${marked}' ;;
  *' drain '*) printf '%s' '${pods}'; exit ${code} ;;
esac`,
      sleep: '',
    });
    return { status, changes: commands(calls).filter((call) => !/^(get|sleep)/.test(call)) };
  };

  test('drain: remembers that it has cordoned the node, and evicts no pod without a controller', () => {
    expect(run('drain')).toEqual({
      status: 0,
      changes: [
        'patch node w1 --type=merge -p {"spec":{"unschedulable":true},"metadata":{"annotations":{"trivet.dev/upgrade":"cordoned"}}}',
        'drain w1 --ignore-daemonsets --delete-emptydir-data --timeout=60s',
      ],
    });
    expect(run('drain', { cordoned: 'true' }).changes).toEqual([expect.stringMatching(/^drain /)]);
    expect(run('drain', { seconds: 0 }).changes).toHaveLength(1);
    expect(run('drain', { code: 1 }).status).toBe(1);
  });

  test('check drain: done once the node is cordoned and empty, or has its new kubelet', () => {
    const status = (options: Parameters<typeof run>[1]) => run('check drain', options).status;
    expect([status({}), status({ cordoned: 'true' }), status({ version: 'v1.35.12' })]).toEqual([1, 0, 0]);
    expect([status({ cordoned: 'true', pods: 'evicting pod default/web-1 (dry run)' }), status({ cordoned: 'true', code: 1 })]).toEqual([
      1, 1,
    ]);
  });

  test('uncordon: only what an upgrade has cordoned, and only with the new kubelet', () => {
    const done = { version: 'v1.35.12', cordoned: 'true' };
    expect(run('uncordon', { ...done, marked: 'cordoned' })).toEqual({
      status: 0,
      changes: ['patch node w1 --type=merge -p {"spec":{"unschedulable":null},"metadata":{"annotations":{"trivet.dev/upgrade":null}}}'],
    });
    expect(run('uncordon', done)).toEqual({ status: 0, changes: [] });
    expect(run('uncordon', { marked: 'cordoned' })).toEqual({ status: 1, changes: [] });
    expect([run('check uncordon', done).status, run('check uncordon', { ...done, marked: 'cordoned' }).status]).toEqual([0, 1]);
  });

  test('an apiserver that does not answer is no answer: no node stays cordoned, and none that its admins have cordoned is opened', () => {
    const done = { version: 'v1.35.12', cordoned: 'true', marked: 'cordoned', silent: 'annotations' };
    expect([run('check uncordon', done).status, run('uncordon', done).status]).toEqual([1, 1]);
    expect(run('drain', { cordoned: 'true', silent: 'unschedulable' })).toEqual({ status: 1, changes: [] });
  });
});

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
