/** restart-kube-proxy on a simulated host: a directory as its root, and functions in place of curl and kill. */

import { mkdirSync, mkdtempSync, rmSync, utimesSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { afterEach, beforeEach, describe, expect, test } from 'vitest';
import { addProcess } from '../../../test/fake-host/fake-processes.ts';
import { runSync } from '../../../test/fake-host/lasting-shell.ts';
import { bind, clusterFile, specOf } from '../../../test/fake-host/rehearsal.ts';
import { reveal } from '../../model/secret.ts';
import { serviceRulesSteps } from './service-rules.ts';

const spec = specOf(clusterFile({ masters: 1, workers: 1 }));
const cluster = bind(spec, undefined);
const [host = expect.unreachable('no host')] = cluster.hosts;

let root = '';
const put = (path: string, text: string) => {
  mkdirSync(dirname(join(root, path)), { recursive: true });
  writeFileSync(join(root, path), text);
};

beforeEach(() => {
  root = mkdtempSync(join(tmpdir(), 'trivet-kube-proxy-'));
  put('etc/kubernetes/kubelet.conf', '    server: https://192.0.2.100:6443\n');
  put('var/log/pods/kube-system_kube-proxy-x7k2p_0a1b/kube-proxy/0.log', '');
  put('run/trivet-kernel-state/none', '');
  addProcess(root, 40, ['kube-proxy'], '/kubepods/besteffort/pod0a1b/1');
  addProcess(root, 41, ['kube-proxy'], '/kubepods/besteffort/pod2c3d/1');
});
afterEach(() => rmSync(root, { recursive: true }));

/** `synced`: the metric of the last written rules; `api`: whether the apiserver answers. */
function restart({ synced = '1.7659e+09', api = true }: { readonly synced?: string; readonly api?: boolean } = {}): readonly string[] {
  const [program] = serviceRulesSteps(cluster, host);
  const script = program?.action.kind === 'file' ? reveal(program.action.content) : expect.unreachable('no program');
  const metric = `kubeproxy_sync_proxy_rules_last_timestamp_seconds{ip_family="IPv4"} ${synced}`;
  const fakes = `root=${root} proc=${root}/proc pods=${root}/var/log/pods
kill() { echo "kill $*"; }
curl() { case "$*" in */metrics) echo '${metric}' ;; *) echo "curl \${*##* }" >&2; ${api} ;; esac; }
`;
  const { stdout, stderr, status } = runSync('sh', ['-c', `${fakes}${script}`]);
  expect(status).toBe(0);
  return `${stdout}${stderr}`.split('\n').filter((line) => /^(kill|curl)/.test(line));
}

describe('restart-kube-proxy', () => {
  test('kills only the kube-proxy of its pod', () => {
    expect(restart()).toEqual(['kill -KILL 40']);
  });

  test('does nothing while kube-proxy has not written its first rules', () => {
    expect(restart({ synced: '0' })).toEqual([]);
  });

  test('deletes the pod if it restarted the container recently: the kubelet would delay another restart', () => {
    restart();
    expect(restart()).toEqual(['curl https://192.0.2.100:6443/api/v1/namespaces/kube-system/pods/kube-proxy-x7k2p']);
    const before = Date.now() / 1000 - 12 * 60;
    utimesSync(join(root, 'run/trivet-kernel-state/kube-proxy-restarted'), before, before);
    expect(restart()).toEqual(['kill -KILL 40']);
  });

  test('kills the process if no apiserver can delete the pod', () => {
    restart();
    expect(restart({ api: false })).toContain('kill -KILL 40');
  });
});

test('serviceRulesSteps: none in another mode; the metrics address of the cluster file', () => {
  const having = (kubeProxy: Readonly<Record<string, string>>) =>
    serviceRulesSteps({ ...cluster, kubernetes: { ...spec.kubernetes, kubeadm: { ...spec.kubernetes.kubeadm, kubeProxy } } }, host);
  expect(having({ mode: 'iptables' })).toEqual([]);
  expect(JSON.stringify(having({ metricsBindAddress: '0.0.0.0:9249' }))).toContain('127.0.0.1:9249');
});
