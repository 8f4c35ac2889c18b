import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { runSync } from '../../../test/fake-host/lasting-shell.ts';
import { hostScript } from '../../local/host-script.ts';

test('replace_stuck deletes a pod once, and only if it is outdated and not ready', () => {
  const directory = mkdtempSync(join(tmpdir(), 'trivet-stuck-'));
  onTestFinished(() => rmSync(directory, { recursive: true }));
  const pods = { pending: 'old ', crashing: 'old False', recovered: 'old True', current: 'new False' };
  for (const [pod, state] of Object.entries(pods)) writeFileSync(join(directory, pod), state);
  writeFileSync(join(directory, 'stuck'), [...Object.keys(pods), 'absent'].map((pod) => `shop ${pod} db\n`).join(''));
  const [replaceStuck] = /^replace_stuck\(\) \{$.*?^\}$/ms.exec(hostScript('addons/install/apply-addon.sh')) ?? [];
  const kubectl = 'admin_kubectl() { case "$3 $4" in "get pod") cat "$5" ;; get*) echo new ;; *) echo "$5" >> deleted ;; esac; }';
  runSync('sh', ['-c', `cd "$1" || exit; ${kubectl}\n${replaceStuck}\nreplace_stuck; replace_stuck`, 'test', directory]);
  expect(readFileSync(join(directory, 'deleted'), 'utf8')).toBe('pending\ncrashing\n');
});
