/** Runs the program in a process namespace of its own, with real certificates and processes, and a fake kubeadm, curl and systemctl. */

import { execFile, spawnSync } from 'node:child_process';
import { X509Certificate } from 'node:crypto';
import {
  chmodSync,
  cpSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  symlinkSync,
  utimesSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { afterAll, describe, expect, test } from 'vitest';
import { openssl } from '../../../test/care/throwaway-pki.ts';
import { type ShellParameters, shellProgram } from '../shell-program.ts';
import { replacePair } from './renewal-script.ts';

/** Without it, the program would end the processes of a lab on this computer. */
const unshare = ['--pid', '--fork', '--kill-child', '--mount-proc'];
const canTry = spawnSync('unshare', [...unshare, 'true']).status === 0;
const day = 86_400;

/** By name and days: all hosts have the same certificates, because issuing them takes longer than the tests. */
const issued = new Map<string, string>();
const issuedDirectory = mkdtempSync(join(tmpdir(), 'trivet-issued-'));
const directories = [issuedDirectory];
afterAll(() => {
  for (const directory of directories) rmSync(directory, { recursive: true });
});

/** A host whose certificates end in ten days, and a kubeadm that issues them for thirty. */
function controlPlaneNode() {
  const directory = mkdtempSync(join(tmpdir(), 'trivet-renewal-'));
  directories.push(directory);
  const at = (name: string) => join(directory, name);
  const text = (name: string) => readFileSync(at(name), 'utf8');
  const write = (name: string, content: string, mode = 0o644): void => {
    mkdirSync(dirname(at(name)), { recursive: true });
    writeFileSync(at(name), content);
    chmodSync(at(name), mode);
  };
  const issue = (name: string, days: number): void => {
    const place = `${name} ${days}`;
    if (!issued.has(place)) {
      const file = join(issuedDirectory, String(issued.size));
      const key = '-newkey ec -pkeyopt ec_paramgen_curve:prime256v1 -nodes';
      openssl(`req -x509 ${key} -days ${days} -subj /CN=test -keyout ${file}.key -out ${file}.crt`);
      issued.set(place, file);
    }
    mkdirSync(dirname(at(name)), { recursive: true });
    for (const ending of ['key', 'crt']) cpSync(`${issued.get(place)}.${ending}`, `${at(name)}.${ending}`);
  };
  const kubeconfig = (name: string) => `- user:\n    client-certificate-data: ${Buffer.from(text(`${name}.crt`)).toString('base64')}\n`;

  issue('etc/pki/ca', 3650);
  issue('etc/pki/apiserver', 10);
  issue('new/apiserver', 30);
  issue('new/loopback', 365);
  write('etc/scheduler.conf', kubeconfig('etc/pki/apiserver'));
  utimesSync(at('etc/scheduler.conf'), 0, 0);
  write('new/scheduler.conf', kubeconfig('new/apiserver'));
  write('apiserver.yaml', `    - kube-apiserver\n    - --tls-cert-file=${at('etc/pki/apiserver.crt')}\n`);
  write('peer', '200');
  mkdirSync(at('run'));
  // The apiserver reads its file again.
  symlinkSync(at('etc/pki/apiserver.crt'), at('presented'));
  const renewal = `cp ${at('new/apiserver')}.* ${at('etc/pki')}; cp ${at('new/scheduler.conf')} ${at('etc')}`;
  write(
    'bin/kubeadm',
    `#!/bin/sh\necho "kubeadm $*" >> ${at('log')}\ncp ${at('etc/pki/apiserver.crt')} ${at('read')}\n${renewal}\n`,
    0o755,
  );
  write(
    'bin/curl',
    `#!/bin/sh\ncase $* in *loopback*) cat ${at('loopback.crt')} ;; *192.0.2.11*readyz*|*http_code*192.0.2.11*) echo 200 ;; *certs*) cat ${at('presented')} ;; *http_code*) cat ${at('peer')} ;; esac\n`,
    0o755,
  );
  write('bin/systemctl', `#!/bin/sh\necho "systemctl $*" >> ${at('log')}\nrm -f ${at('crashing')}\n`, 0o755);
  for (const program of ['kube-scheduler', 'kube-apiserver']) cpSync('/bin/sleep', at(`bin/${program}`));

  /** Starts a scheduler and an apiserver, restarts them when they end, and runs the program once for each line of arguments. */
  const run = async (lines: readonly string[], more: ShellParameters = {}) => {
    const program = shellProgram('components/certificates/renew-certificates.sh', {
      config: 'kubeadm.yaml',
      names: 'all',
      files: `${at('etc/pki/apiserver.crt')} ${at('etc/scheduler.conf')}`,
      authorities: at('etc/pki/ca.crt'),
      root: at('etc'),
      run: at('run'),
      replace_pair: replacePair(),
      servers: `https://192.0.2.11:6443/livez=${at('apiserver.yaml')}`,
      client: '',
      apiserver: '',
      proc: at('proc'),
      pods: at('pods'),
      readers: `kube-scheduler=${at('etc/scheduler.conf')}`,
      peers: 'https://192.0.2.12:6443/readyz',
      pair: '',
      etcdctl: '',
      renew_below: 12 * day,
      urgent_below: 5 * day,
      patience: 6,
      lock: at('lock'),
      metrics: at('metrics/certificates.prom'),
      ...more,
    });
    write('program', program, 0o755);
    const script = `
start() {
  "$1" 1000 &
  mkdir -p ${at('proc')}/$! ${at('pods')}/kube-system_$1-m1_aa/$1
  echo 0::/kubepods/podaa/1 > ${at('proc')}/$!/cgroup; ln -sf /proc/$!/comm ${at('proc')}/$!/comm
  wait $!; rm -r ${at('proc')}/$!
  [ "$1" != kube-apiserver ] || cp ${at('new/loopback.crt')} ${at('loopback.crt')}
}
rm -rf ${at('proc')}
{ kube-scheduler 1000; echo "a user's scheduler ended" >> ${at('log')}; } &
keep() { while :; do start "$1"; echo "$1 ended" >> ${at('log')}; while [ -e ${at('crashing')} ]; do sleep 0.1; done; [ "$1" != kube-apiserver ] || cp --remove-destination ${at('etc/pki/apiserver.crt')} ${at('presented')}; done; }
: > ${at('log')}
keep kube-scheduler & keep kube-apiserver &
sleep 1
${lines.map((line) => `${at('program')} ${line}; echo "exit $?"`).join('\n')}
exit 0`;
    const env = { PATH: `${at('bin')}:/usr/sbin:/usr/bin:/sbin:/bin` };
    const output = await new Promise<string>((resolve, reject) => {
      execFile('unshare', [...unshare, 'sh', '-c', script], { env }, (error, stdout) => (error === null ? resolve(stdout) : reject(error)));
    });
    return { output: output.trim().split('\n'), log: text('log').trim().split('\n') };
  };
  return { at, text, write, issue, run };
}

describe.skipIf(!canTry)('renew-certificates.sh', { concurrent: true, timeout: 300_000 }, () => {
  test('check: compares the time that is left, in PEM files and kubeconfigs, also after 2050', async ({ expect }) => {
    const { at, issue, run } = controlPlaneNode();
    issue('etc/pki/late', 20_000);
    const { output } = await run([`check ${9 * day}`, `check ${11 * day}`, `check 0 ${9 * day}`, `check ${9 * day} ${11 * day}`]);
    const late = [`to be renewed: ${at('etc/pki/apiserver.crt')}`, at('etc/scheduler.conf'), 'exit 1'];
    expect(output).toEqual(['exit 0', ...late, ...late, 'exit 0']);
    const afterwards = await run([`check ${19_999 * day}`, `check ${20_001 * day}`], { files: at('etc/pki/late.crt') });
    expect(afterwards.output).toEqual(['exit 0', `to be renewed: ${at('etc/pki/late.crt')}`, 'exit 1']);
  });

  test('renew: renews once, restarts what reads its certificate only at its start, and leaves no copy of the keys', async ({ expect }) => {
    const { at, run } = controlPlaneNode();
    const { output, log } = await run([`renew ${20 * day}`, `renew ${20 * day}`, `check ${20 * day}`]);
    expect([output, log]).toEqual([
      ['exit 0', 'exit 0', 'exit 0'],
      ['kubeadm certs renew all --config kubeadm.yaml', 'kube-scheduler ended'],
    ]);
    expect([readdirSync(at('run')), readdirSync(at('etc/pki')).toSorted()]).toEqual([
      [],
      ['apiserver.crt', 'apiserver.key', 'ca.crt', 'ca.key'],
    ]);
  });

  test('renew: nothing has changed if kubeadm ends, or the power, after it has written a key without its certificate', async ({
    expect,
  }) => {
    const { at, text, write, run } = controlPlaneNode();
    const before = text('etc/pki/apiserver.key');
    const kubeadm = text('bin/kubeadm');
    write(
      'bin/kubeadm',
      `#!/bin/sh\ncp ${at('new/apiserver.key')} ${at('etc/pki')}\ncp ${at('etc/pki/apiserver.key')} ${at('read')}\nexit 1\n`,
      0o755,
    );
    expect((await run([`renew ${20 * day}`])).output).toEqual(['exit 1']);
    expect([text('read'), text('etc/pki/apiserver.key'), readdirSync(at('run'))]).toEqual([text('new/apiserver.key'), before, []]);
    write('bin/kubeadm', kubeadm, 0o755);
    expect((await run([`renew ${20 * day}`])).output).toEqual(['exit 0']);
    expect(text('etc/pki/apiserver.key')).toBe(text('new/apiserver.key'));
  });

  test('renew: refuses without the key of the CA, before anything changes', async ({ expect }) => {
    const { at, run } = controlPlaneNode();
    rmSync(at('etc/pki/ca.key'));
    const { output, log } = await run([`renew ${20 * day}`]);
    expect([output, log]).toEqual([
      [`${at('etc/pki/ca.key')} is missing: only the owner of this CA can renew its certificates`, 'exit 1'],
      [''],
    ]);
  });

  test.each([
    ['healthy', 12, '401', 'exit 0', true],
    ['not healthy', 3, '500', 'exit 1', false],
  ])('renew: an apiserver that keeps its old certificate, while the others are %s', async (_, patience, status, exit, restarts) => {
    const { at, write, run } = controlPlaneNode();
    rmSync(at('presented'));
    cpSync(at('etc/pki/apiserver.crt'), at('presented'));
    write('peer', status);
    const { output, log } = await run([`renew ${20 * day}`], { patience });
    expect([output.at(-1), log.includes('kube-apiserver ended')]).toEqual([exit, restarts]);
  });

  test('renew: restarts a kubelet that delays the restart of a crashed container', async ({ expect }) => {
    const { write, run } = controlPlaneNode();
    write('crashing', '');
    const { output, log } = await run([`renew ${20 * day}`], { patience: 12 });
    expect([output, log.slice(1)]).toEqual([['exit 0'], ['kube-scheduler ended', 'systemctl restart kubelet.service']]);
  });

  test.each([
    ['restart', 300, '200', true],
    ['restart', 1000, '200', false],
    ['restart', 300, '500', false],
    ['timer', 300, '200', false],
    ['timer', 100, '200', true],
    ['timer', 100, '500', false],
    ['timer', 20, '500', true],
  ])('%s: a loopback certificate with %d days left, and peers that answer %s', async (verb, days, status, restarts) => {
    const { write, issue, run } = controlPlaneNode();
    issue('loopback', days);
    write('peer', status);
    const { output, log } = await run([verb, verb], { apiserver: '192.0.2.11', renew_below: day, patience: 60 });
    expect([output.slice(-2), log]).toEqual([['exit 0', 'exit 0'], [restarts ? 'kube-apiserver ended' : '']]);
  });

  test('timer: writes when each certificate expires, also that of the server, for Prometheus', async ({ expect }) => {
    const { at, text, run } = controlPlaneNode();
    const endOf = (name: string) => Date.parse(new X509Certificate(text(name)).validTo) / 1000;
    const line = (certificate: string, end: number) => `trivet_certificate_expiry_timestamp_seconds{certificate="${certificate}"} ${end}`;
    await run(['timer'], { renew_below: 9 * day });
    expect(text('metrics/certificates.prom').split('\n').slice(2)).toEqual([
      line(at('etc/pki/apiserver.crt'), endOf('etc/pki/apiserver.crt')),
      line(at('etc/scheduler.conf'), endOf('etc/pki/apiserver.crt')),
      line(at('etc/pki/ca.crt'), endOf('etc/pki/ca.crt')),
      line('https://192.0.2.11:6443/livez', endOf('etc/pki/apiserver.crt')),
      '',
    ]);
  });

  test('timer: renews in time; while another host is not healthy only when it is urgent', async ({ expect }) => {
    const { write, run } = controlPlaneNode();
    write('peer', '500');
    expect((await run(['timer'], { renew_below: 9 * day })).output).toEqual(['exit 0']);
    expect((await run(['timer'])).output).toEqual(['postponed: https://192.0.2.12:6443/readyz is not healthy', 'exit 0']);
    const urgent = await run(['timer', 'timer'], { urgent_below: 11 * day });
    expect(urgent).toEqual({
      output: ['exit 0', 'exit 0'],
      log: ['kubeadm certs renew all --config kubeadm.yaml', 'kube-scheduler ended'],
    });
  });

  test('timer: the client certificate for an external etcd reaches the control-plane nodes through etcd', async ({ expect }) => {
    const { at, text, write, issue, run } = controlPlaneNode();
    write('bin/etcdctl', `#!/bin/sh\ncase $1 in get) cat ${at('store')} ;; put) cat > ${at('store')} ;; esac\n`, 0o755);
    write('store', '');
    issue('issued/client', 20);
    issue('used/client', 15);
    const old = text('used/client.crt');
    const timer = { renew_below: day, etcdctl: 'etcdctl' };
    await run(['timer'], { ...timer, pair: at('used/client') });
    expect(text('used/client.crt')).toBe(old);
    await run(['timer'], { ...timer, pair: at('issued/client'), readers: '' });
    const { output } = await run(['timer', 'timer'], { ...timer, pair: at('used/client') });
    expect(output).toEqual([`${at('used/client')}.crt is renewed`, 'exit 0', 'exit 0']);
    for (const ending of ['crt', 'key']) expect(text(`used/client.${ending}`)).toBe(text(`issued/client.${ending}`));
    // A restored etcd may hold an older one.
    write('store', `${text('used/client.key')}${old}`);
    expect((await run(['timer'], { ...timer, pair: at('used/client') })).output).toEqual(['exit 0']);
  });
});
