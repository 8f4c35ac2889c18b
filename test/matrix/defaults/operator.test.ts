/** Default settings on the operator's computer: keys, kubectl's forwarder, and edits of the cluster file. Needs git and nft. */

import { globSync, mkdirSync, mkdtempSync, readFileSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import { expect, onTestFinished, test } from 'vitest';
import { parse } from 'yaml';
import { forwarderDirectory } from '../../../src/cli/kubeconfig/forwarder-files.ts';
import { enterLab } from '../../../src/lab/run-in-lab.ts';
import { isRunning } from '../../../src/local/is-running.ts';
import { packageRoot } from '../../../src/local/package-root.ts';
import { runLocal } from '../../../src/local/run-local.ts';
import { until } from '../../lab/on-lab.ts';
import { defaultsLab } from '../../lab/parts/defaults-lab.ts';
import { object } from '../../lab/parts/outcome-lab.ts';

const { name, file, kubectl, given, run, write } = defaultsLab();

/** An empty directory with a kubeconfig of its own, and a shell there that reaches the lab. `trivet` has the cluster file. */
function computer() {
  // Another user must be able to enter it.
  const top = mkdtempSync('/tmp/trivet-operator-');
  const [cwd = '', bin = ''] = ['work', 'bin'].map((part) => join(top, part));
  for (const path of [cwd, bin]) mkdirSync(path);
  symlinkSync(join(parse(readFileSync(file, 'utf8')).spec.bundle, 'binaries', 'kube'), join(bin, 'kubectl'));
  writeFileSync(join(bin, 'trivet'), '#!/bin/sh\nexec "$T" "$@" -f "$FILE"\n', { mode: 0o755 });
  const env = { KUBECONFIG: join(cwd, 'config'), PATH: `${bin}:${process.env.PATH}`, T: join(packageRoot(), 'trivet'), FILE: file };
  const forwarder = forwarderDirectory(env.KUBECONFIG, name, name);
  onTestFinished(() => {
    for (const path of [top, forwarder]) rmSync(path, { recursive: true, force: true });
  });
  const start = (script: string, options = {}) => runLocal(enterLab(name, ['sh', '-ec', script]), { cwd, env, ...options });
  const sh = async (script: string) => {
    const result = await start(script);
    expect(result.code, result.stderr).toBe(0);
    return result;
  };
  return { cwd, forwarder, start, sh };
}

const pidOf = (forwarder: string) => Number(readFileSync(join(forwarder, 'pid'), 'utf8'));

test("the administrator's key is printed only with -o -, and git add -A takes no key", async () => {
  const { cwd, sh } = computer();
  const { stdout, stderr } = await sh('git init -q; trivet kubeconfig > job.txt; trivet kubeconfig | cat');
  expect([stdout, readFileSync(join(cwd, 'job.txt'), 'utf8'), stderr]).toEqual(['', '', expect.stringContaining('-o FILE')]);
  expect((await sh('trivet kubeconfig -o -')).stdout).toContain('client-key-data');
  await sh('trivet kubeconfig -o admin.conf; trivet backup now --to backups');
  expect(globSync(['config', 'admin.conf', 'backups/*'], { cwd })).toHaveLength(3);
  expect((await sh('git add -A; git ls-files')).stdout).toBe('job.txt\n');
});

test('kubectl --token works at once, and kubectl as root leaves the forwarder to its user', async () => {
  const { cwd, forwarder, sh } = computer();
  writeFileSync(join(cwd, 'token'), await kubectl('create token default'));
  const { stdout } = await sh('trivet kubeconfig; kubectl --token "$(cat token)" auth whoami');
  expect(stdout).toContain('system:serviceaccount:default:default');

  const first = pidOf(forwarder);
  process.kill(first);
  await until('the forwarder has ended', 2, async () => (await sh(`ss -ltnp | grep -c pid=${first}, || true`)).stdout === '0\n');
  // The same files in the home of a user.
  await sh(`cp -r ${forwarder} own; sed -i "s|${forwarder}|$PWD/own|g" config own/credential.sh; chown -R nobody ..`);
  expect((await sh('kubectl get nodes')).stdout).toContain('w1');
  expect((await sh('ps -o user= -p "$(cat own/pid)"; find own ! -user nobody')).stdout).toBe('nobody\n');
  const second = pidOf(join(cwd, 'own'));
  await delay(3000);
  expect([isRunning(second), (await sh('kubectl get nodes')).stdout]).toEqual([true, expect.stringContaining('w1')]);
});

test("a watch through the forwarder outlasts pauses of this computer's network", async () => {
  const { start, sh } = computer();
  await given(object('v1', 'ConfigMap', 'operator-watch'));
  await sh('trivet kubeconfig');
  const lines: string[] = [];
  const ending = new AbortController();
  const path = '/api/v1/namespaces/default/configmaps?watch=1&fieldSelector=metadata.name=operator-watch';
  const options = { signal: ending.signal, onLine: (line: string) => lines.push(line) };
  const watch = start(`exec kubectl get --raw '${path}'`, options).catch(() => undefined);
  onTestFinished(async () => {
    ending.abort();
    await Promise.all([watch, start('nft delete table ip operator-pause')]);
  });
  await expect.poll(() => lines.join(), { timeout: 60_000 }).toContain('ADDED');
  await sh(`nft 'table ip operator-pause {
    set ports { type inet_service; flags timeout; }
    chain in { type filter hook input priority 0; iifname != lo tcp sport @ports drop; }
    chain out { type filter hook output priority 0; oifname != lo tcp dport @ports drop; }
  }'`);
  for (const seconds of [3, 8]) {
    await sh(`nft add element ip operator-pause ports '{ 6443 timeout ${seconds}s }'`);
    await expect(sh(`timeout 1 bash -c ': < /dev/tcp/192.0.2.11/6443'`)).rejects.toThrow();
    await delay((seconds + 3) * 1000);
    await kubectl(`label configmap operator-watch after-${seconds}=yes`);
    await expect.poll(() => lines.join(), { timeout: 30_000 }).toContain(`after-${seconds}`);
  }
});

test('addon add and addon remove keep the comments, anchors and line ends of the cluster file', async () => {
  const original = readFileSync(file, 'utf8');
  const manifest = write('operator.json', JSON.stringify(object('v1', 'ConfigMap', 'operator-edit')));
  onTestFinished(() => {
    writeFileSync(file, original);
    rmSync(manifest);
  });
  const own = original
    .replace(/roles: \[ ?master ?\](.*)/, 'roles: &first [master]$1 # the founder')
    .replaceAll(/roles: \[ ?master ?\]/g, 'roles: *first')
    .replaceAll('\n', '\r\n');
  expect(own).toContain('*first');
  writeFileSync(file, own);
  await run('addon', 'add', 'operator-edit', '--manifest', manifest);
  const edited = readFileSync(file, 'utf8');
  expect(await kubectl('get configmap -A --field-selector metadata.name=operator-edit -o name')).toBe('configmap/operator-edit');
  await run('addon', 'remove', 'operator-edit');
  expect(edited).toContain('name: operator-edit');
  expect(edited).not.toMatch(/(?<!\r)\n/);
  expect(readFileSync(file, 'utf8')).toBe(own);
});
