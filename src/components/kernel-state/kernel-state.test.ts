/** kernel-state on a simulated kernel: a file of nftables tables, a file of routes, a directory of sysctls. */

import { chmodSync, mkdirSync, mkdtempSync, readFileSync, writeFileSync } from 'node:fs';
import { rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { afterEach, beforeEach, describe, expect, test } from 'vitest';
import { fakeHost } from '../../../test/fake-host/fake-machine.ts';
import { runSync } from '../../../test/fake-host/lasting-shell.ts';
import { passTime } from '../../../test/fake-host/run-program.ts';
import { reveal } from '../../model/secret.ts';
import { type KernelState, keepStep, kernelStateScript } from './kernel-state.ts';
import { missingStateProblems } from './missing-state.ts';

let directory = '';
const at = (name: string) => join(directory, name);

function write(name: string, text: string, mode = 0o644): void {
  mkdirSync(dirname(at(name)), { recursive: true });
  writeFileSync(at(name), text);
  chmodSync(at(name), mode);
}

function keep(state: KernelState): void {
  const { action } = keepStep(fakeHost('w1'), 'test/keep', state);
  if (action.kind === 'file') write(`wanted/${state.name}`, reveal(action.content));
}

beforeEach(() => {
  directory = mkdtempSync(join(tmpdir(), 'trivet-kernel-state-'));
  write('tables', 'table ip mine\ntable ip trivet-pods\n');
  write('routes', '10.244.1.0/24 via 192.0.2.12 dev eth0 \n10.244.2.0/24 via 192.0.2.13 dev eth0 \n');
  write('sysctls/net/ipv4/ip_forward', '1\n');
  write('bin/nft', `#!/bin/sh\n[ "$*" = 'list tables' ] && cat ${at('tables')}\n`, 0o755);
  write('bin/ip', `#!/bin/sh\n[ "$*" = '-o route show proto 201' ] && cat ${at('routes')}\n`, 0o755);
  // The watching program ends at its second pause.
  const ends = `[ "$1" != 5 ] || { [ -e ${at('slept')} ] && kill "$PPID"; : > ${at('slept')}; }`;
  write('bin/sleep', `#!/bin/sh\n${passTime('$1')}\n${ends}\n`, 0o755);
  keep({ name: 'host', sysctls: [['net/ipv4/ip_forward', '1']] });
  keep({
    name: 'pods',
    tables: ['ip trivet-pods'],
    routes: [
      { cidr: '10.244.1.0/24', via: '192.0.2.12' },
      { cidr: '10.244.2.0/24', via: '192.0.2.13' },
    ],
    restore: `cp ${at('good-tables')} ${at('tables')}; cp ${at('good-routes')} ${at('routes')}; echo restored >> ${at('log')}`,
  });
  write('good-tables', readFileSync(at('tables'), 'utf8'));
  write('good-routes', readFileSync(at('routes'), 'utf8'));
  write('log', '');
  write('clock', '0.00 0\n');
});
// A child of the killed watcher may still be writing there.
afterEach(() => rm(directory, { recursive: true, maxRetries: 5 }));

function run(verb: string) {
  const env = { PATH: `${at('bin')}:/usr/bin:/bin`, sysctls: at('sysctls'), clock: at('clock') };
  const { status, stdout, stderr } = runSync('sh', ['-c', kernelStateScript(at('wanted'), 5), 'kernel-state', verb], {
    env,
    timeout: 120_000,
  });
  expect(stderr).toBe('');
  return { status, lines: stdout.split('\n').filter((line) => line !== '') };
}

/** What `nft flush ruleset` and `ip route flush proto 201` leave. */
function flush(): void {
  write('tables', '');
  write('routes', '');
  write('sysctls/net/ipv4/ip_forward', '0\n');
}

const everything = [
  'host:sysctl net/ipv4/ip_forward 1',
  'pods:table ip trivet-pods',
  'pods:route 10.244.1.0/24 via 192.0.2.12',
  'pods:route 10.244.2.0/24 via 192.0.2.13',
];

describe('kernel-state', () => {
  test('check: succeeds without output if nothing is missing, else lists what is', () => {
    expect(run('check')).toEqual({ status: 0, lines: [] });
    flush();
    const { status, lines } = run('check');
    expect([status, lines.toSorted()]).toEqual([1, everything.toSorted()]);
  });

  test('check: ignores a route through another gateway, and a table whose name only starts the same', () => {
    write('routes', '10.244.1.0/24 via 192.0.2.120 dev eth0 \n10.244.2.0/24 via 192.0.2.13 dev eth0 \n');
    write('tables', 'table ip trivet-pods-2\n');
    expect(run('check').lines).toEqual(['pods:table ip trivet-pods', 'pods:route 10.244.1.0/24 via 192.0.2.12']);
  });

  test.each(['watch', 'restore'])('%s: restores everything with one command per component', (verb) => {
    flush();
    run(verb);
    expect(run('check')).toEqual({ status: 0, lines: [] });
    expect(readFileSync(at('log'), 'utf8')).toBe('restored\n');
  });

  test('watch: runs no restore command while nothing is missing', () => {
    expect(run('watch').lines).toEqual([]);
    expect(readFileSync(at('log'), 'utf8')).toBe('');
  });

  test('ignores a file whose `while` command fails', () => {
    keep({ name: 'proxy', tables: ['ip kube-proxy'], while: `test -e ${at('pod')}`, restore: 'false' });
    expect(run('check')).toEqual({ status: 0, lines: [] });
    write('pod', '');
    expect(run('check')).toEqual({ status: 1, lines: ['proxy:table ip kube-proxy'] });
  });

  test('checks: a command that fails is missing, by its description, until the restore command has run', () => {
    const command = `grep -q trivet ${at('hosts')}`;
    keep({ name: 'hosts-file', checks: [{ what: 'the endpoint in /etc/hosts', command }], restore: `echo trivet >> ${at('hosts')}` });
    write('hosts', '127.0.0.1 localhost\n');
    const { status, lines } = run('check');
    expect(status).toBe(1);
    expect(missingStateProblems('w1', { unit: 'active', missing: lines })).toMatchObject([
      { message: 'missing: the endpoint in /etc/hosts (hosts-file)' },
    ]);
    run('watch');
    expect(run('check')).toEqual({ status: 0, lines: [] });
    expect(readFileSync(at('hosts'), 'utf8')).toBe('127.0.0.1 localhost\ntrivet\n');
  });

  test('check: an nft that fails reports nothing about tables', () => {
    write('bin/nft', '#!/bin/sh\nexit 1\n', 0o755);
    expect(run('check')).toEqual({ status: 0, lines: [] });
  });

  test('restore: gives up after 30 tries and reports what is still missing', () => {
    keep({ name: 'broken', tables: ['ip broken'], restore: `echo tried >> ${at('log')}` });
    expect(run('restore')).toEqual({ status: 1, lines: ['still missing: broken:table ip broken'] });
    expect(readFileSync(at('log'), 'utf8')).toBe('tried\n'.repeat(30));
  });
});
