import { expect, test } from 'vitest';
import type { Json } from '../../model/json.ts';
import { describeDifference } from './describe-difference.ts';

const pod = (container: Readonly<Record<string, Json>>, volumes: readonly Json[] = []) => ({
  spec: { containers: [{ name: 'k', ...container }], volumes },
});
const volume = (path: string) => ({ name: 'audit', hostPath: { path } });

test.each([
  ['the same', { a: 1 }, { a: 1 }, []],
  ['arguments', pod({ command: ['k', '--a=1', '--b=1'] }), pod({ command: ['k', '--a=2', '--c=3'] }), ['--a=2', 'no --b', '--c=3']],
  [
    'variables, whose values may be secret',
    pod({ env: [{ name: 'A', value: 's' }] }),
    pod({ env: [{ name: 'A', value: 't' }, { name: 'B' }] }),
    ['variable A', 'variable B'],
  ],
  ['a first variable', pod({}), pod({ env: [{ name: 'A', value: 's' }] }), ['variable A']],
  [
    'a new file',
    pod({ volumeMounts: [] }),
    pod({ volumeMounts: [{ name: 'audit', mountPath: '/etc/kubernetes/audit.yaml' }] }, [volume('/files/1/audit.yaml')]),
    ['mount /etc/kubernetes/audit.yaml'],
  ],
  ['a changed file', pod({}, [volume('/files/1/audit.yaml')]), pod({}, [volume('/files/2/audit.yaml')]), ['new audit.yaml']],
  [
    'configuration',
    { maxPods: 110, a: { b: 1 }, c: ['x'] },
    { maxPods: 200, a: {}, c: ['x', 'y'] },
    ['maxPods: 200', 'a.b: the default', 'c: ["x","y"]'],
  ],
])('describeDifference: %s', (_, from, to, expected) => {
  expect(describeDifference(from, to)).toEqual(expected);
});
