/** Plants faults on an existing cluster (doctor-faults.ts): doctor names every one, reports nothing else, and repairs what is safe. */

import { expect } from 'vitest';
import { labDirectories } from '../../../src/lab/lab-directories.ts';
import type { Lab } from '../../../src/lab/lab-file.ts';
import { runInLab } from '../../../src/lab/run-in-lab.ts';
import { packageRoot } from '../../../src/local/package-root.ts';
import { runLocal } from '../../../src/local/run-local.ts';
import { outputOf, trivet, until } from '../on-lab.ts';
import { type DoctorFault, doctorFaults } from './doctor-faults.ts';

export interface DoctorSuite {
  /** Registers a test. */
  readonly step: (what: string, work: () => Promise<void>) => void;
  /** Available once the tests run. */
  readonly cluster: () => { readonly lab: Lab; readonly file: string };
}

interface Finding {
  readonly check: string;
  readonly severity: string;
  readonly host?: string;
  readonly message: string;
}

async function findingsOf(file: string): Promise<readonly Finding[]> {
  const { stdout, stderr } = await trivet(['doctor', '-f', file, '-o', 'json'], { env: { TRIVET_TEST_QUIET: '1' } });
  if (!stdout.startsWith('{')) throw new Error(`doctor failed: ${stderr}`);
  const found: readonly Finding[] = JSON.parse(stdout).findings;
  // The hosts share the disk of this computer.
  return found.filter((finding) => finding.check !== 'etcd-disk' && !isAboutFill(finding));
}

/** What `trivet lab fill` adds may deserve a warning, but never an error. */
function isAboutFill({ severity, message }: Finding): boolean {
  return severity !== 'error' && /virtual-1|metrics\.k8s\.io|example-policy|secrets\.example\.com|: 2 replicas instead of 3$/.test(message);
}

/** Neither errors nor warnings, except that the lab runs no time service: doctor must say so of each host with its own kernel. */
export async function untilDoctorFindsNothing(file: string, machines: Lab['machines'] = []): Promise<void> {
  const expected = machines.filter(({ kind }) => kind === 'uml').map(({ name }) => `time-service: ${name} no time service runs`);
  await until('doctor finds nothing', 90, async () => {
    const found = (await findingsOf(file)).map(({ check, host, message }) => `${check}: ${host ?? ''} ${message}`).join('\n');
    if (found !== expected.join('\n')) throw new Error(found || 'the lack of a time service is not reported');
    return true;
  });
}

/** Registers the tests. The cluster is healthy before the first and after the last. */
export function doctorSuite({ step, cluster }: DoctorSuite): void {
  const findings = () => findingsOf(cluster().file);
  const healthy = () => untilDoctorFindsNothing(cluster().file);
  const run = async (faults: readonly DoctorFault[], what: 'plant' | 'undo') => {
    // Those of one host in order, the last one undone first.
    const ordered = what === 'plant' ? faults : faults.toReversed();
    const byHost = Map.groupBy(ordered, ({ on }) => on);
    await Promise.all(
      [...byHost].map(async ([host, own]) => {
        for (const fault of own) await outputOf(cluster().lab.name, host, fault[what]);
      }),
    );
  };

  step('doctor finds nothing on a healthy cluster', healthy);

  for (const [group, faults] of Map.groupBy(doctorFaults, (fault) => fault.group)) {
    step(`doctor names ${faults.length} planted faults, and nothing else (${group})`, async () => {
      await run(faults, 'plant');
      try {
        const isNamed = (found: readonly Finding[], { check, says }: DoctorFault) =>
          found.some((each) => each.check === check && says.test(each.message));
        // All hosts share this computer's cores.
        const isExpected = ({ check, message }: Finding) =>
          check === 'cpu-time' ||
          faults.some((fault) => (fault.check === check && fault.says.test(message)) || fault.also?.includes(check));
        // Under load, an apiserver may not answer in time once.
        await until('every fault is named, and nothing else', 60, async () => {
          const found = await findings();
          const missing = faults.filter((fault) => !isNamed(found, fault)).map(({ says }) => String(says));
          const other = found.filter((each) => !isExpected(each)).map(({ check, message }) => `${check}: ${message}`);
          if (missing.length + other.length > 0) throw new Error(`not named: ${missing.join(', ')}; also found: ${other.join(', ')}`);
          return true;
        });
      } finally {
        await run(faults, 'undo');
      }
      await healthy();
    });
  }

  step('doctor --fix starts services, restores names and protects keys', async () => {
    const { lab, file } = cluster();
    await outputOf(lab.name, 'w1', "systemctl disable kubelet; systemctl stop kubelet; sed -i '/apiserver.cluster.local/d' /etc/hosts");
    await outputOf(lab.name, 'm1', 'chmod 644 /etc/kubernetes/pki/sa.key');
    const result = await trivet(['doctor', '-f', file, '--fix', '-y', '-o', 'json']);
    expect(JSON.parse(result.stdout), result.stdout).toMatchObject({ fixed: 3 });
    await healthy();
  });

  step('status, doctor and kubeconfig find the cluster by the address of one control-plane node', async () => {
    const { lab } = cluster();
    const { key } = labDirectories(lab.name);
    // The command has no cluster file that names the lab's known_hosts. Another lab may have left other keys for these addresses.
    const forget = async () => {
      for (const { address } of lab.machines) await runLocal(['ssh-keygen', '-R', address]);
    };
    await forget();
    const on = async (...args: readonly string[]) =>
      runInLab(lab.name, [`${packageRoot()}/trivet`, ...args, '--master', '192.0.2.12', '--pk', key], { timeoutSeconds: 240 });
    await until('status finds a healthy cluster', 60, async () => {
      const status = JSON.parse((await on('status', '-o', 'json')).stdout);
      expect(status).toMatchObject({ cluster: lab.name, scheme: 'vip-on-masters/none', healthy: true });
      expect(status.machines).toHaveLength(4);
      return true;
    });
    expect((await on('doctor')).stdout).toMatch(/ checks on 4 hosts in /);
    expect((await on('kubeconfig', '-o', '-')).stdout).toContain('https://192.0.2.100:6443');
    await forget();
  });
}
