import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { bind, clusterFile, specOf } from '../../../test/fake-host/rehearsal.ts';
import { runProgram } from '../../../test/fake-host/run-program.ts';
import { restoreDirectory } from '../backup/backup-paths.ts';
import { keptKubernetesFiles } from '../host/kept-files.ts';
import { initScript } from './first-master.ts';

/** The last argument of kubeadm init on a host with these files. */
function lastArgument(files: readonly string[]): string | undefined {
  const root = mkdtempSync(join(tmpdir(), 'trivet-init-'));
  onTestFinished(() => rmSync(root, { recursive: true }));
  for (const file of files) {
    mkdirSync(dirname(join(root, file)), { recursive: true });
    writeFileSync(join(root, file), '');
  }
  const version = 'v1.34.4, kubeadm: { initConfiguration: { skipPhases: [addon/kube-proxy] } }';
  const script = initScript(bind(specOf(clusterFile({ masters: 1, workers: 0, version })), undefined));
  const { calls } = runProgram(script.replaceAll('-e /', `-e ${root}/`), [], { kubeadm: '' });
  return calls[0]?.split(' ').at(-1);
}

test('initScript: after an interrupted init, skips the checks beside the phases that the user skips', () => {
  expect(lastArgument(['/etc/kubernetes/pki/ca.crt'])).toBe('--skip-phases=preflight,addon/kube-proxy');
});

test('initScript: runs the checks on a new host, also if the user has put a CA there', () => {
  expect(lastArgument([])).toBe('--skip-token-print');
  expect(lastArgument(['/etc/kubernetes/pki/ca.crt', `${keptKubernetesFiles}/pki/ca.crt`])).toBe('--skip-token-print');
});

test('initScript: leaves CoreDNS and kube-proxy of a restored cluster as they are', () => {
  expect(lastArgument(['/etc/kubernetes/pki/ca.crt', `${restoreDirectory}/prepared`])?.split(',')).toContain('addon');
});
