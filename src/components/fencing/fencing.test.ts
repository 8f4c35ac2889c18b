/** Runs the program that takes a removed host out of service. */

import { mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, expect, test } from 'vitest';
import { bind, clusterFile, specOf } from '../../../test/fake-host/rehearsal.ts';
import { runProgram } from '../../../test/fake-host/run-program.ts';
import { fence } from './fencing.ts';

const directory = mkdtempSync(join(tmpdir(), 'trivet-fence-'));
const files = mkdtempSync(join(tmpdir(), 'trivet-fence-files-'));
const adminConf = join(files, 'admin.conf');
writeFileSync(adminConf, 'users:\n- user:\n    client-certificate-data: Y2VydA==\n    client-key-data: a2V5\n');
afterAll(() => {
  for (const each of [directory, files]) rmSync(each, { recursive: true });
});

const cluster = bind(specOf(clusterFile({ masters: 3, workers: 0 })), undefined);
const [host] = cluster.hosts;
if (host === undefined) throw new Error('no host');
const fenced = fence(cluster, host);

/** `codes`: the answers of m2, m3, the endpoint and this host, by round. */
function run(...codes: readonly string[]) {
  return runVerb([], codes);
}

/** `unknown`: the answer for a host whose machine id nobody knew. */
function runVerb(verbs: readonly string[], codes: readonly string[], unknown = '404') {
  const program = fenced
    .replace('/etc/machine-id', '/proc/sys/kernel/random/boot_id')
    .replace('/run/trivet-fence', directory)
    .replace('/etc/kubernetes/admin.conf', adminConf);
  const result = runProgram(program, verbs, {
    kubeadm: `cat ${adminConf}`,
    curl: `case $* in --rate*) exit 2 ;; *-unknown) printf %s ${unknown}; exit ;; esac
n=$(cat "$state" 2> /dev/null || echo 0); n=$((n + 1)); echo $n > "$state"
set -- ${codes.join(' ')}
[ $n -le $# ] || { kill $PPID; exit; }
shift $((n - 1)); printf %s "$1"`,
    systemctl: '',
    ctr: 'echo 1234',
    sleep: '',
  });
  // As before version 7.84 of curl: ask_while would need real time.
  return { ...result, calls: result.calls.filter((call) => !call.startsWith('curl --rate')) };
}

test('fence.sh: while all apiservers answer, one curl asks them until it finds the record', () => {
  const program = fenced
    .replace('/etc/machine-id', '/proc/sys/kernel/random/boot_id')
    .replace('/run/trivet-fence', directory)
    .replace('/etc/kubernetes/admin.conf', adminConf);
  const curl = `case $* in
  *--version) ;;
  --rate*) grep -o 'connect-to.*' | sort -u > $state; printf 'record %s\\n' 404 404 200 >&2 ;;
  *) if [ -e $state ]; then cp $state ${files}/asked; printf 200; else printf 404; fi ;;
esac`;
  const { calls } = runProgram(program, [], { curl, systemctl: '', ctr: '', sleep: '' });
  expect(calls.filter((call) => call.startsWith('curl --rate 24/m'))).toHaveLength(1);
  expect(readFileSync(`${files}/asked`, 'utf8').match(/192[\d.]+/g)).toEqual(['192.0.2.11', '192.0.2.12', '192.0.2.13']);
  expect(calls).toContain('systemctl disable --now keepalived');
});

test('fence.sh: stops the control plane once a peer has the record of the removal', () => {
  const { status, calls, stdout } = run('000', '404', '000', '404', '000', '200');
  expect(status).toBe(0);
  expect(stdout).toContain('the cluster has removed this host');
  expect(calls.filter((call) => call.startsWith('sleep'))).toHaveLength(1);
  expect(calls).toEqual(expect.arrayContaining(['systemctl disable --now keepalived', 'systemctl disable --now kubelet']));
  expect(calls.at(-1)).toBe('ctr -n k8s.io tasks kill -s SIGKILL 1234');
});

test('fence.sh: also finds the record of a host whose node somebody had deleted before it was removed', () => {
  const { status, calls } = runVerb([], ['000', '404'], '200');
  expect([status, calls.includes('systemctl disable --now keepalived')]).toEqual([0, true]);
});

test('fence.sh: a peer that was given up too, and knows no record, does not hide that of the restored cluster', () => {
  expect(run('404', '200').calls).toContain('systemctl disable --now keepalived');
  expect(runVerb(['boot'], ['404', '200']).calls).toContain('systemctl stop --no-block keepalived');
});

test('fence.sh: later it asks all of them only once a minute', () => {
  const rounds = run(...new Array<string>(60).fill('404'))
    .calls.map((call) => (call.startsWith('sleep') ? '|' : call.startsWith('curl') && !call.includes('-unknown') ? 'c' : ''))
    .join('')
    .split('|');
  expect(rounds.slice(9, 19).map(({ length }) => length)).toEqual([4, 1, 1, 4, 1, 1, 1, 1, 1, 4]);
});

test('fence.sh: silence, errors and refusals are no proof', () => {
  const { calls } = run('000', '000', '403', '500', '401', '404', '503', '404');
  expect(calls.filter((call) => call.startsWith('systemctl'))).toEqual([]);
});

test('fence.sh: with expired certificates, asks again with one that this host issues to itself', () => {
  const { status, calls } = run('401', '000', '000', '000', '200');
  expect(status).toBe(0);
  const certificates = calls.map((call) => / --cert (\S+) /.exec(call)?.[1]).filter((path) => path !== undefined);
  const own = `${directory}/own`;
  expect(certificates).toEqual([own, own, own, own, `${directory}/issued`]);
  expect(calls).toContain('systemctl disable --now keepalived');
  expect(readdirSync(directory)).toEqual([]);
});

test('fence.sh: returns to its own certificate, which may have been renewed, when the issued one expires', () => {
  const { calls } = run(...Array.from({ length: 8 }, () => '401'), '404');
  const last = calls.filter((call) => call.startsWith('curl')).at(-2);
  expect(last).toContain(`--cert ${directory}/own`);
  expect(calls.filter((call) => call.startsWith('kubeadm'))).toHaveLength(1);
});

test('fence.sh: once all other control-plane nodes were replaced, the endpoint knows the record, or the apiserver here with an external etcd', () => {
  const asked = (calls: readonly string[]) => calls.map((call) => / --connect-to kubernetes:6443:(\S+) /.exec(call)?.[1]).filter(Boolean);
  const byEndpoint = run('000', '000', '200');
  expect([byEndpoint.status, asked(byEndpoint.calls)]).toEqual([0, ['192.0.2.12:6443', '192.0.2.13:6443', '192.0.2.100:6443']]);
  expect(byEndpoint.calls).toContain('systemctl disable --now keepalived');
  const byItself = run('000', '000', '000', '200');
  expect([byItself.status, asked(byItself.calls).at(-1)]).toEqual([0, '192.0.2.11:6443']);
  // An address that every node has for itself would only lead to the former ones again.
  const care = bind(specOf(clusterFile({ masters: 3, workers: 0 }).replace(/ {2}controlPlaneEndpoint.*\n/, '')), undefined);
  expect(/^apiservers='(.*)'$/m.exec(fence(care, care.hosts[0] ?? host))?.[1]).toBe('192.0.2.12:6443 192.0.2.13:6443 192.0.2.11:6443');
});

test('fence.sh: before keepalived starts and takes the address of the endpoint, waits for an answer, but not forever', () => {
  const systemctl = (codes: readonly string[]) => {
    const { status, calls } = runVerb(['boot'], codes);
    return [
      status,
      calls.filter((call) => call.startsWith('systemctl')),
      calls.filter((call) => /^curl .*(?<!-unknown)$/.test(call)).length,
    ];
  };
  expect(systemctl(['000', '000', '000', '000', '000', '000', '200'])).toEqual([0, ['systemctl stop --no-block keepalived'], 7]);
  expect(systemctl(['000', '404', '000', '000', '200'])).toEqual([0, [], 4]);
  expect(systemctl(Array.from({ length: 21 }, () => '000'))).toEqual([0, [], 20]);
});
