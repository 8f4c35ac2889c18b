/** Runs replace-file.sh beside a simulated kubelet: `sleep` restarts the component when its file has changed, and takes no time. */

import { chmodSync, existsSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, test } from 'vitest';
import { runSync } from '../../../test/fake-host/lasting-shell.ts';
import { shellProgram } from '../shell-program.ts';

let directory = '';
beforeEach(() => {
  directory = mkdtempSync(join(tmpdir(), 'trivet-replace-'));
});
afterEach(() => rmSync(directory, { recursive: true }));

/** A file with the word `bad` makes the component end at once; the kubelet starts it again and again, each time with another log. */
const kubelet = `#!/bin/sh
cd "$(dirname "$0")/.." || exit
[ ! -e stuck ] || exit 0
[ "$(cat seen)" = "$(cat config.yaml)" ] || {
  cat config.yaml > seen
  echo $(($(cat generation) + 1)) > generation
  rm -rf proc/[0-9]*
}
g=$(cat generation)
logs=pods/kube-system_kube-scheduler-m1_$g/kube-scheduler
mkdir -p "$logs"
if grep -q bad config.yaml; then
  n=$(ls "$logs" | wc -l)
  echo "2026-12-18T17:00:00Z stderr F Error: unknown flag: --bad, try $n" > "$logs/$n.log"
elif [ ! -e "proc/$((100 + g))" ]; then
  mkdir "proc/$((100 + g))"
  echo kube-scheduler > "proc/$((100 + g))/comm"
fi
`;

/** `stuck`: the component does not run, and the kubelet ignores its file until it is restarted. */
function replace(text: string, before = 'former\n', { stuck = false } = {}) {
  const at = (name: string) => join(directory, name);
  for (const name of ['bin', 'proc/100', 'pods/kube-system_kube-scheduler-m1_0/kube-scheduler']) mkdirSync(at(name), { recursive: true });
  writeFileSync(at('proc/100/comm'), 'kube-scheduler\n');
  writeFileSync(at('config.yaml'), before);
  writeFileSync(at('seen'), before);
  writeFileSync(at('generation'), '0');
  writeFileSync(at('bin/sleep'), kubelet);
  chmodSync(at('bin/sleep'), 0o755);
  if (stuck) {
    rmSync(at('proc/100'), { recursive: true });
    writeFileSync(at('stuck'), '');
    writeFileSync(at('bin/systemctl'), `#!/bin/sh\n[ "$*" = 'restart kubelet' ] && rm ${at('stuck')}\n`, { mode: 0o755 });
  }
  const program = shellProgram('components/settings/replace-file.sh', {
    component: 'kube-scheduler',
    file: at('config.yaml'),
    address: '192.0.2.11',
    proc: at('proc'),
    pods: at('pods'),
  });
  const { status, stdout, stderr } = runSync('sh', ['-c', program], {
    input: text,
    env: { PATH: `${at('bin')}:/usr/bin:/bin` },
  });
  const left = ['.config.yaml.trivet-former', '.config.yaml.trivet-new'].filter((name) => existsSync(at(name)));
  return { status, stdout, stderr, file: readFileSync(at('config.yaml'), 'utf8'), left };
}

describe('replace-file.sh', () => {
  test('replaces the file once the component runs with it', () => {
    expect(replace('wanted\n')).toEqual({ status: 0, stdout: '', stderr: '', file: 'wanted\n', left: [] });
  });

  test('restores the former file if the component keeps ending, and prints its reason', () => {
    expect(replace('bad\n')).toEqual({
      status: 1,
      stdout: 'Error: unknown flag: --bad, try 2\nkube-scheduler runs with its former settings again\n',
      stderr: '',
      file: 'former\n',
      left: [],
    });
  });

  test('restarts a kubelet that does not start the new pod', () => {
    expect(replace('wanted\n', 'bad\n', { stuck: true })).toMatchObject({ status: 0, stderr: '', file: 'wanted\n' });
  });

  test('reports a component that does not run with its former file either', () => {
    const { status, stdout, file } = replace('bad\n', 'bad too\n');
    expect([status, file]).toEqual([1, 'bad too\n']);
    expect(stdout).toContain('kube-scheduler does not run with its former settings either');
  });
});
