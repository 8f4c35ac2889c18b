/** Reaches the cluster on a lab without a cluster file, so that nothing but the lab's own hosts can be meant. */

import { setTimeout as delay } from 'node:timers/promises';
import type { LocalOptions } from '../../local/run-local.ts';
import { runLocal } from '../../local/run-local.ts';
import type { RunResult } from '../../model/connection.ts';
import { Failure } from '../../model/failure.ts';
import { quote } from '../../model/quote.ts';
import { temporary } from '../../model/temporary-error.ts';
import { lastLine } from '../../model/text.ts';
import { labDirectories } from '../lab-directories.ts';
import { requireLab } from '../lab-file.ts';
import { labHostId, namespacePath } from '../lab-names.ts';
import type { LabHost } from '../lab-plan.ts';
import { labSshCommand } from '../lab-ssh.ts';
import { isOn } from '../lab-up.ts';
import { localCgroups } from '../local-cgroups.ts';
import { toolPath } from '../run-tool.ts';
import { requireRoot } from '../tools.ts';

export interface LabCluster {
  /** The control-plane nodes and workers of the lab that are on, whether they are in the cluster or not. */
  readonly hosts: readonly LabHost[];
  /** One of them whose kubectl works. */
  readonly master: LabHost;
  /** Returns standard output; throws LAB. The command must be safe to repeat, as it is after a broken connection to the API. */
  readonly run: (host: LabHost, argv: readonly string[], options?: LocalOptions) => Promise<string>;
  readonly kubectl: (args: readonly string[], options?: LocalOptions) => Promise<string>;
}

const kubectl = ['kubectl', '--kubeconfig', '/etc/kubernetes/admin.conf'];

/** Throws LAB_MISSING, or KUBERNETES_UNREACHABLE if the lab has no cluster that serves. */
export async function openLabCluster(name: string, signal?: AbortSignal): Promise<LabCluster> {
  const { machines } = await requireLab(name);
  requireRoot();
  const cgroups = await localCgroups();
  const hosts: LabHost[] = [];
  for (const host of machines) if (['master', 'worker'].includes(host.role) && (await isOn(name, host, cgroups))) hosts.push(host);
  const attempt = (host: LabHost, argv: readonly string[], options: LocalOptions = {}) =>
    runOnHost(name, host, argv, { timeoutSeconds: 400, ...(signal && { signal }), ...options });
  const run: LabCluster['run'] = async (host, argv, options) => {
    let result = await attempt(host, argv, options);
    for (let left = 3; left > 0 && result.code !== 0 && temporary.test(lastLine(result.stderr)); left -= 1) {
      await delay(2000, undefined, { signal });
      result = await attempt(host, argv, options);
    }
    const { code, stdout, stderr } = result;
    if (code === 0) return stdout;
    throw new Failure('LAB', `a command failed on ${host.name} of lab ${name}: ${lastLine(stderr)}`, {
      host: host.name,
      findings: stderr.trim().split('\n').slice(-8, -1),
      remedy: `see why: trivet lab ssh --name ${name} ${host.name} -- ${quote(kubectl)} get nodes,pods -A -o wide; then run the same command again`,
    });
  };
  const findings: string[] = [];
  for (const master of hosts.filter(({ role }) => role === 'master')) {
    const { code, stderr } = await attempt(master, [...kubectl, '--request-timeout=10s', 'get', '--raw', '/api/v1/namespaces/default']);
    if (code === 0) return { hosts, master, run, kubectl: (args, options) => run(master, [...kubectl, ...args], options) };
    findings.push(`${master.name}: ${code === 127 ? 'Kubernetes is not installed' : lastLine(stderr)}`);
  }
  throw new Failure('KUBERNETES_UNREACHABLE', `lab ${name} has no cluster that serves`, {
    findings,
    remedy:
      findings.length === 0
        ? `no control-plane node is on: trivet lab power on m1 --name ${name}`
        : `create it, or see what it lacks: trivet up -f ${quote([labDirectories(name).clusterFile])}`,
  });
}

/**
 * Logs in from the host's own network namespace, which also works after it got another address. Commands that follow soon share the login, which
 * costs more CPU time than most of them. It ends with the host's sshd, so a power-off leaves no stale one.
 */
function runOnHost(lab: string, host: LabHost, argv: readonly string[], options: LocalOptions): Promise<RunResult> {
  const [ssh = '', ...rest] = labSshCommand(lab, host, [quote(argv)]);
  const shared = ['ControlMaster=auto', `ControlPath=/run/trivet-lab-${labHostId(lab, host.name)}.ssh`, 'ControlPersist=5'];
  const settings = ['HostName=127.0.0.1', `HostKeyAlias=${host.address}`, 'BatchMode=yes', 'ConnectTimeout=30', ...shared];
  const local = settings.flatMap((setting) => ['-o', setting]);
  const enter = ['nsenter', `--net=${namespacePath(labHostId(lab, host.name))}`, '--'];
  return runLocal([...enter, ssh, ...local, ...rest], { ...options, env: { PATH: toolPath() } });
}
