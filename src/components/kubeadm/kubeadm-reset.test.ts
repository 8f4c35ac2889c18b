/** Runs the script in a scratch directory, where it finds no process and no unit. */

import { globSync, mkdirSync, mkdtempSync, readFileSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { runLocal } from '../../local/run-local.ts';
import { shellFunctions } from '../shell-program.ts';

test('kubeadm-reset.sh deletes the data of its own member, and not those of another etcd beside them', async () => {
  const cwd = mkdtempSync(join(tmpdir(), 'trivet-kubeadm-reset-'));
  for (const path of ['etc/kubernetes/manifests', 'data/member/wal', 'data/default/member'])
    mkdirSync(join(cwd, path), { recursive: true });
  writeFileSync(join(cwd, 'etc/kubernetes/manifests/etcd.yaml'), '    - "--data-dir=data"\n');
  const text = shellFunctions('static-pod.sh') + readFileSync(join(import.meta.dirname, 'kubeadm-reset.sh'), 'utf8');
  const script = text.replaceAll(/\/(etc|var|run)\//g, '$1/');
  const fakes = 'systemctl() { :; }; processes() { :; }; remove_pods=true';
  expect(await runLocal(['sh', '-c', `${fakes}\n${script}`, 'kubeadm-reset', 'true'], { cwd })).toMatchObject({ code: 0 });
  expect(globSync('data/**/member', { cwd })).toEqual(['data/default/member']);
});
