/** Runs the scripts of a move with fake programs. */

import { chmodSync, mkdirSync, mkdtempSync, readFileSync, readlinkSync, rmSync, statSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, test } from 'vitest';
import { addPodProcess } from '../../../test/fake-host/fake-processes.ts';
import { runSync } from '../../../test/fake-host/lasting-shell.ts';
import { passTime } from '../../../test/fake-host/run-program.ts';
import { runLocal } from '../../local/run-local.ts';
import { type ShellParameters, shellProgram } from '../shell-program.ts';
import { withBindAddress } from './bind-apiservers.ts';

let directory = '';
beforeEach(() => {
  directory = mkdtempSync(join(tmpdir(), 'trivet-move-'));
});
afterEach(() => rmSync(directory, { recursive: true }));

const at = (name: string) => join(directory, name);

function run(file: string, parameters: ShellParameters, programs: Readonly<Record<string, string>>, ...args: readonly string[]) {
  for (const [name, text] of Object.entries(programs)) {
    writeFileSync(at(name), `#!/bin/sh\n${name === 'sleep' ? passTime('$1') : ''}\n${text}\n`);
    chmodSync(at(name), 0o755);
  }
  writeFileSync(at('clock'), '0.00 0\n');
  const env = { PATH: `${directory}:/usr/bin:/bin`, HERE: directory, run: at('run'), clock: 'sleep' in programs ? at('clock') : '' };
  const program = shellProgram(`components/endpoint-move/${file}`, parameters);
  const { status, stdout, stderr } = runSync('sh', ['-c', program, file, ...args], { env });
  return { status, stdout, stderr };
}

const servers = { from: 'api.example:8443', to: 'api.example:6443' };

describe('kubeconfig-server.sh', () => {
  const kubeconfig = (server: string) => `clusters:\n- cluster:\n    server: https://${server}\n  name: x\n`;

  test('changes the server in the files that name it, keeps their mode, and restarts the kubelet once', () => {
    writeFileSync(at('kubelet.conf'), kubeconfig('api.example:8443'), { mode: 0o600 });
    writeFileSync(at('other.conf'), kubeconfig('api.example:84431'));
    const parameters = { ...servers, files: `${at('kubelet.conf')} ${at('other.conf')} ${at('missing')}`, kubelet: 'yes', node: 'w1' };
    const programs = { systemctl: 'echo "$*" >> "$HERE/log"', curl: `case $* in *pods*) echo '{"type":"Ready","status":"True"}' ;; esac` };
    expect(run('kubeconfig-server.sh', parameters, programs, '--check').status).toBe(1);
    expect(run('kubeconfig-server.sh', parameters, programs)).toEqual({ status: 0, stdout: '', stderr: '' });
    expect(readFileSync(at('kubelet.conf'), 'utf8')).toBe(kubeconfig('api.example:6443'));
    expect(readFileSync(at('other.conf'), 'utf8')).toBe(kubeconfig('api.example:84431'));
    expect(statSync(at('kubelet.conf')).mode & 0o777).toBe(0o600);
    expect(readFileSync(at('log'), 'utf8')).toBe('restart kubelet\n');
    expect(run('kubeconfig-server.sh', parameters, programs, '--check').status).toBe(0);
  });

  test('leaves the kubelet alone if the new server does not answer', () => {
    writeFileSync(at('kubelet.conf'), kubeconfig(servers.from));
    const parameters = { ...servers, files: at('kubelet.conf'), kubelet: 'yes', node: 'w1' };
    const result = run('kubeconfig-server.sh', parameters, { curl: 'exit 28', systemctl: 'echo restarted' });
    expect(result).toMatchObject({ status: 1, stdout: 'api.example:6443 does not answer this node\n' });
    expect(readFileSync(at('kubelet.conf'), 'utf8')).toBe(kubeconfig(servers.from));
  });

  test('changes the target of a symbolic link, and leaves files alone that name another server', () => {
    writeFileSync(at('admin.conf'), kubeconfig('api.example:8443'), { mode: 0o600 });
    symlinkSync(at('admin.conf'), at('config'));
    writeFileSync(at('other.conf'), kubeconfig('elsewhere:6443'));
    symlinkSync(at('other.conf'), at('other'));
    const parameters = { ...servers, files: `${at('config')} ${at('other')}`, kubelet: '', node: 'm1' };
    expect(run('kubeconfig-server.sh', parameters, {})).toEqual({ status: 0, stdout: '', stderr: '' });
    expect([readlinkSync(at('config')), readlinkSync(at('other'))]).toEqual([at('admin.conf'), at('other.conf')]);
    expect(readFileSync(at('admin.conf'), 'utf8')).toBe(kubeconfig('api.example:6443'));
    expect(run('kubeconfig-server.sh', parameters, {}, '--check').status).toBe(0);
  });

  test('is not done while the kubelet has not restarted', () => {
    writeFileSync(at('kubelet.conf'), kubeconfig('api.example:8443'));
    const parameters = { ...servers, files: at('kubelet.conf'), kubelet: 'yes', node: 'w1' };
    expect(run('kubeconfig-server.sh', parameters, { systemctl: 'exit 1', curl: '' }).status).toBe(1);
    expect(readFileSync(at('kubelet.conf'), 'utf8')).toBe(kubeconfig('api.example:6443'));
    expect(run('kubeconfig-server.sh', parameters, {}, '--check').status).toBe(1);
    // On a control-plane node, the files of admins come first: they must not wait for this restart.
    expect(run('kubeconfig-server.sh', { ...parameters, files: at('admin.conf'), kubelet: '' }, {}, '--check').status).toBe(0);
  });
});

describe('own-apiserver.sh', () => {
  test('leads the controller manager and the scheduler to the apiserver beside them, and restarts both once', () => {
    // As guide A leaves them.
    for (const file of ['controller-manager.conf', 'scheduler.conf']) writeFileSync(at(file), '    server: https://192.0.2.100:6443\n');
    for (const [pid, name] of Object.entries({ 11: 'kube-controller-manager', 12: 'kube-scheduler', 13: 'kube-apiserver' })) {
      addPodProcess(directory, { pid: Number(pid), name });
    }
    addPodProcess(directory, { pid: 14, name: 'kube-scheduler', pod: 'batch_kube-scheduler-m1' });
    // A process that ends is started again, with another number.
    writeFileSync(at('end'), '#!/bin/sh\necho "$1" >> "$HERE/log"; mv "$HERE/proc/$1" "$HERE/proc/9$1"\n', { mode: 0o755 });
    const parameters = { own: '192.0.2.11:6443', directory, run: at('run'), proc: at('proc'), pods: at('pods'), kill: at('end') };
    expect(run('own-apiserver.sh', parameters, {}, '--check').status).toBe(1);
    expect(run('own-apiserver.sh', parameters, {})).toEqual({ status: 0, stdout: '', stderr: '' });
    expect(readFileSync(at('log'), 'utf8')).toBe('11\n12\n');
    expect(readFileSync(at('scheduler.conf'), 'utf8')).toBe('    server: https://192.0.2.11:6443\n');
    expect(run('own-apiserver.sh', parameters, {}, '--check').status).toBe(0);
    // Killed after the files had changed.
    writeFileSync(at('run/control-plane-has-old-server'), '');
    expect(run('own-apiserver.sh', parameters, {}, '--check').status).toBe(1);
  });
});

describe('endpoint-answers.sh', () => {
  /** `serving`: addresses with ports, separated by spaces. */
  const check = (serving: string, left = '') => {
    const curl = `for each in ${serving}; do case $* in *":$each "*) printf 200; exit ;; esac; done; printf 000`;
    const parameters = { name: 'api.example', address: '192.0.2.100', port: 6443, left };
    const { status, stdout } = run('endpoint-answers.sh', parameters, { curl, sleep: '' });
    return [status, stdout];
  };
  const failure = [1, '192.0.2.100:6443: no answer, or a certificate without the name\n'];

  test('an address between two endpoints matters only while clients can come from the first one', () => {
    expect(check('192.0.2.100:6443')).toEqual([0, '']);
    expect(check('192.0.2.99:8443')).toEqual(failure);
    expect(check('192.0.2.99:8443', '192.0.2.99:8443')).toEqual(failure);
    expect(check('192.0.2.98:8443', '192.0.2.99:8443')).toEqual([0, '']);
  });
});

describe('watch-clients.sh', () => {
  const watch = async (code: string) => {
    const here = at(code);
    mkdirSync(here);
    writeFileSync(join(here, 'kubelet.conf'), 'clusters:\n- cluster:\n    server: https://api.example:6443\n');
    const program = shellProgram('components/endpoint-move/watch-clients.sh', { budget: 1, kubeconfig: join(here, 'kubelet.conf') });
    writeFileSync(join(here, 'curl'), `#!/bin/sh\nfor url; do :; done; echo "$url" > "$HERE/url"; printf ${code}\n`, { mode: 0o755 });
    const env = { PATH: `${here}:/usr/bin:/bin`, HERE: here };
    // Standard input ends after two seconds, as when the operator's command has ended.
    const { code: status, stdout } = await runLocal(['sh', '-c', 'sleep 2 | bash -c "$1"', 'sh', program], { env });
    return [status, stdout, readFileSync(join(here, 'url'), 'utf8')];
  };
  const url = 'https://api.example:6443/readyz?exclude=etcd&exclude=etcd-readiness\n';

  test('ends with the command that started it, or as soon as the API has not answered for long enough', async () => {
    expect(await Promise.all(['200', '401', '000'].map(watch))).toEqual([
      [0, 'watching\n', url],
      [0, 'watching\n', url],
      [3, 'watching\n', url],
    ]);
  });
});

describe('endpoint-clients.sh', () => {
  const parameters = { address: '192.0.2.100', ports: '8443 6443', table: 'trivet-clients', quiet: 90 };
  /** Of nft 1.0. */
  const recent = (elements: string) => `echo 'table inet trivet-clients {
	set recent {
		type ipv4_addr
		size 65535
		flags dynamic,timeout
		timeout 1m30s${elements}
	}
}'`;
  const nobody = { ss: '', conntrack: '', nft: recent('') };
  const conntrack = (left: number) =>
    `echo 'tcp      6 ${left} ESTABLISHED src=10.244.1.7 dst=192.0.2.100 sport=40000 dport=8443 src=192.0.2.11 dst=10.244.1.7 sport=8443 dport=40000 [ASSURED]'`;

  test('lists sockets and active connections of pods; entries of clients that are gone do not count', () => {
    expect(run('endpoint-clients.sh', parameters, { ...nobody, conntrack: conntrack(0) }).status).toBe(0);
    const socket = `case $* in *8443*) echo '0 0 192.0.2.21:40000 192.0.2.100:8443 users:(("calico-node",pid=1,fd=5))' ;; esac`;
    const seen = run('endpoint-clients.sh', parameters, { ...nobody, ss: socket, conntrack: conntrack(10_000_000) });
    expect(seen).toMatchObject({
      status: 1,
      stdout: '192.0.2.21:40000 192.0.2.100:8443 (("calico-node",pid=1,fd=5))\n10.244.1.7\n10.244.1.7\n',
    });
  });

  test('connections that a virtual IP left behind when it moved do not count', () => {
    const ss = `case $* in *8443*) echo '0 9 [::ffff:192.0.2.100]:8443 [::ffff:192.0.2.21]:40000 users:(("kube-apiserver",pid=1,fd=5))' ;; esac`;
    const status = (ip: string) => run('endpoint-clients.sh', parameters, { ...nobody, ss, ip }).status;
    expect([status(''), status('echo eth0 inet 192.0.2.100/24')]).toEqual([0, 1]);
  });

  test('a client that connects now and then is named, and the time before the counting began does not pass for a quiet one', () => {
    const seen = (nft: string) => run('endpoint-clients.sh', parameters, { ...nobody, nft });
    const elements = '\n\t\telements = { 0.0.0.0 expires 2s768ms, 192.0.2.50 expires 40s,\n\t\t\t     10.244.1.7 expires 1m29s }';
    expect(seen(recent(elements))).toMatchObject({
      status: 1,
      stdout: '192.0.2.50 has connected within the last 90 s\n10.244.1.7 has connected within the last 90 s\n',
    });
    expect(seen(recent('\n\t\telements = { 0.0.0.0 expires 2s768ms }'))).toMatchObject({ status: 1, stdout: '' });
    expect(seen('exit 1')).toMatchObject({ status: 1, stdout: expect.stringContaining('run the same command again') });
  });

  test('counts new connections to this address and these ports, and only once', () => {
    const nft = `case $* in '-f -') cat > "$HERE/rules" ;; *) grep -q "chain $5 {" "$HERE/rules" 2> /dev/null || exit 1 ;; esac`;
    const count = (address: string, verb: string) => run('endpoint-clients.sh', { ...parameters, address }, { nft }, verb).status;
    expect([count('192.0.2.100', '--counts'), count('192.0.2.100', '--count'), count('192.0.2.100', '--counts')]).toEqual([1, 0, 0]);
    expect(readFileSync(at('rules'), 'utf8')).toContain('ip daddr 192.0.2.100 tcp dport { 8443, 6443 } tcp flags');
    // After a rollback, the other endpoint is the former one.
    expect(count('192.0.2.101', '--counts')).toBe(1);
  });
});

test('withBindAddress adds and removes only the argument of the schemes', () => {
  const pod = 'spec:\n  containers:\n    - name: kube-apiserver\n      command:\n        - kube-apiserver\n        - --profiling=false\n';
  const host = { internalAddress: '192.0.2.11' };
  const bound = withBindAddress(pod, host, true);
  expect(bound).toContain('        - --profiling=false\n        - --bind-address=192.0.2.11\n');
  expect([withBindAddress(bound, host, true), withBindAddress(bound, host, false)]).toEqual([bound, pod]);
  const own = pod.replace('--profiling=false', '--bind-address=10.0.0.1');
  expect(withBindAddress(own, host, false)).toBe(own);
});

test.each([
  ['both endpoints', '*', 0],
  ['neither, by a network policy', 'none', 0],
  ['only the former one', '*192.0.2.11:6443*', 1],
])('pods-reach.sh: a pod reaches %s', (_, reached, status) => {
  addPodProcess(directory, { pid: 7, name: 'coredns' });
  const parameters = { former: '192.0.2.11:6443', next: '192.0.2.100:6443', proc: at('proc'), pods: at('pods') };
  const nsenter = `[ "$1" = "--net=$HERE/proc/7/ns/net" ] && case $* in ${reached}) ;; *) exit 7 ;; esac`;
  expect(run('pods-reach.sh', parameters, { nsenter }).status).toBe(status);
});

test.each([
  ['keepalive,2min,0', 1],
  ['on,200ms,1', 1],
  ['on,1min12sec,11', 0],
])('endpoint-clients.sh: a connection with the timer %s', (timer, status) => {
  const ss = `echo '0 24 192.0.2.100:6443 192.0.2.21:40078 users:(("kube-apiserver",pid=4285,fd=88)) timer:(${timer})'`;
  const parameters = { address: '192.0.2.100', ports: '6443', table: 'clients', quiet: 90 };
  expect(run('endpoint-clients.sh', parameters, { ss, ip: 'echo eth0', conntrack: '', nft: '' }).status).toBe(status);
});
