/** Runs the program on a directory as its root, with real certificates, a fake API and a fake kubelet that requests its certificate. */

import { createHash, X509Certificate } from 'node:crypto';
import { existsSync, mkdirSync, mkdtempSync, readFileSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { afterEach, beforeEach, describe, expect, test } from 'vitest';
import { parse } from 'yaml';
import { openssl } from '../../../test/care/throwaway-pki.ts';
import { runSync } from '../../../test/fake-host/lasting-shell.ts';
import { shellProgram } from '../shell-program.ts';

let root = '';
const at = (path: string) => join(root, path);
const text = (path: string) => readFileSync(at(path), 'utf8');
const put = (path: string, content: string, mode = 0o600) => {
  mkdirSync(dirname(at(path)), { recursive: true });
  writeFileSync(at(path), content, { mode });
};

const kubeconfig = 'etc/kubernetes/kubelet.conf';
const bootstrap = 'etc/kubernetes/bootstrap-kubelet.conf';
const client = 'var/lib/kubelet/pki/kubelet-client-current.pem';
const serving = 'var/lib/kubelet/pki/kubelet';
// Only digits and a point: in YAML a number, unless it is quoted.
const key = btoa('a private key');

beforeEach(() => {
  root = mkdtempSync(join(tmpdir(), 'trivet-kubelet-'));
  put('etc/kubernetes/pki/ca.crt', 'the CA\n');
  put(kubeconfig, '- cluster:\n    server: https://192.0.2.12:6443\n');
  put(client, 'expired\n');
  // The API accepts only new certificates. The kubelet gets one if its bootstrap kubeconfig has a key.
  put(
    'bin/curl',
    `#!/bin/sh
echo "curl $*" >> ${at('log')}
while [ "$1" != --cert ]; do shift; done
grep -qx new "$2"\n`,
    0o755,
  );
  put(
    'bin/systemctl',
    `#!/bin/sh
echo "systemctl $*" >> ${at('log')}
[ ! -e ${at('broken')} ] || exit 0
cp ${at(bootstrap)} ${at('used')} 2> /dev/null && grep -q client-key-data: ${at(bootstrap)} && echo new > ${at(client)}
[ -e ${at(serving)}.crt ] || { [ ! -e ${at(serving)}.key ] && echo new | tee ${at(serving)}.crt > ${at(serving)}.key; }
exit 0\n`,
    0o755,
  );
  put('bin/journalctl', '#!/bin/sh\necho "the reason"\n', 0o755);
});
afterEach(() => rmSync(root, { recursive: true }));

function run(args: readonly string[], input = '') {
  const program = shellProgram('components/certificates/renew-kubelet.sh', { server: 'https://api.test:6443', patience: 1 });
  put('log', '');
  const env = { root, PATH: `${at('bin')}:/usr/bin:/bin` };
  const { status, stdout, stderr } = runSync('sh', ['-c', program, 'renew-kubelet', ...args], { env, input });
  return { status, output: `${stdout}${stderr}`, log: text('log') };
}

describe('renew-kubelet.sh', () => {
  test('start: the kubelet gets a kubeconfig without credentials, for the server that it used before', () => {
    expect(run(['start'])).toEqual({ status: 0, output: '', log: 'systemctl restart kubelet.service\n' });
    expect(parse(text(bootstrap))).toMatchObject({
      clusters: [
        { cluster: { server: 'https://192.0.2.12:6443', 'certificate-authority-data': Buffer.from('the CA\n').toString('base64') } },
      ],
      users: [{ user: {} }],
    });
    expect([existsSync(at(client)), run(['renewed']).status]).toEqual([false, 1]);
  });

  test('renew: requests a certificate with the key, which only root can read and which is removed', () => {
    expect(run(['renewed']).status).not.toBe(0);
    run(['start']);
    const { status, output, log } = run(['renew'], `client-key-data: ${key}\n`);
    expect([status, output]).toEqual([0, '']);
    expect(log).not.toContain(key);
    expect(parse(text('used')).users).toEqual([{ name: 'kubelet', user: { 'client-key-data': key } }]);
    expect(statSync(at('used')).mode & 0o777).toBe(0o600);
    expect([existsSync(at(bootstrap)), run(['renewed']).status]).toEqual([false, 0]);
  });

  test('renew: without kubelet.conf the kubelet uses the given server', () => {
    rmSync(at(kubeconfig));
    run(['start']);
    expect(parse(text(bootstrap)).clusters[0].cluster.server).toBe('https://api.test:6443');
  });

  test('renew: a kubelet that gets no certificate is reported with its messages, and may still succeed', () => {
    put('broken', '');
    const { status, output } = run(['renew'], `client-key-data: ${key}\n`);
    expect([status, output]).toEqual([1, 'the kubelet has no new client certificate after 1 s; its last messages:\nthe reason\n']);
    expect(existsSync(at(bootstrap))).toBe(true);
    rmSync(at('broken'));
    expect(run(['renew'], `client-key-data: ${key}\n`).status).toBe(0);
  });

  test('serve: replaces the certificate and its key, and completes an interrupted run', () => {
    const argv = `req -x509 -newkey ec -pkeyopt ec_paramgen_curve:prime256v1 -nodes -days 1 -subj /CN=w1 -keyout ${at(serving)}.key -out ${at(serving)}.crt`;
    openssl(argv);
    const old = createHash('sha256')
      .update(new X509Certificate(text(`${serving}.crt`)).raw)
      .digest('hex');
    expect([run(['served', '']).status, run(['served', old]).status]).toEqual([0, 1]);
    put('broken', '');
    expect(run(['serve']).status).toBe(1);
    rmSync(at('broken'));
    expect(run(['served', '']).status).toBe(1);
    expect(run(['serve']).status).toBe(0);
    expect([text(`${serving}.key`), run(['served', old]).status, run(['served', '']).status]).toEqual(['new\n', 0, 0]);
  });
});
