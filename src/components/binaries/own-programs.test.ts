import { expect, test } from 'vitest';
import { ownPrograms } from './own-programs.ts';

test('ownPrograms: the packages of Kubernetes; a new host', () => {
  const stdout = '\n==section kubelet\n/usr/bin/kubelet\n\n==section plugins\nbridge\nloopback\n\n==section directory\n/usr/libexec/cni\n';
  expect(ownPrograms.parse({ code: 0, stdout, stderr: '' })).toEqual({
    kubelet: '/usr/bin/kubelet',
    plugins: new Set(['bridge', 'loopback']),
    pluginDirectory: '/usr/libexec/cni',
    hasCrictlConfig: false,
    hasPackagedPlugins: true,
  });
  expect(ownPrograms.parse({ code: 0, stdout: '', stderr: '' })).toEqual({
    kubelet: undefined,
    plugins: new Set(),
    pluginDirectory: '/usr/lib/cni',
    hasCrictlConfig: false,
    hasPackagedPlugins: false,
  });
});
