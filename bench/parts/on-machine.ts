/** Runs commands on lab hosts and requests to the API, without trivet. */

import type { KubernetesClient } from '../../src/kubernetes/client.ts';
import { type Lab, requireHost } from '../../src/lab/lab-file.ts';
import { labNetwork } from '../../src/lab/lab-plan.ts';
import { labSshCommand } from '../../src/lab/lab-ssh.ts';
import { runInLab } from '../../src/lab/run-in-lab.ts';
import { quote } from '../../src/model/quote.ts';

/** Runs a shell script on the host and returns its standard output. Throws its standard error if it fails or takes over a minute. */
export async function onMachine(lab: Lab, machine: string, script: string, stdin?: string): Promise<string> {
  const [ssh = '', ...rest] = labSshCommand(lab.name, requireHost(lab, machine), [script]);
  const argv = [ssh, '-o', 'BatchMode=yes', '-o', 'ConnectTimeout=5', ...rest];
  const result = await runInLab(lab.name, argv, { timeoutSeconds: 60, ...(stdin === undefined ? {} : { stdin }) }).catch(
    (error: unknown) => ({ code: -1, stdout: '', stderr: error instanceof Error ? error.message : String(error) }),
  );
  if (result.code === 0) return result.stdout;
  const last = (result.stderr || result.stdout).trim().split('\n').slice(-5).join('; ');
  throw new Error(`on ${machine}, status ${result.code}: ${last} (${script.slice(0, 80)})`);
}

/** Returns the HTTP status of a path at the VIP; 0 without an answer. */
export async function apiStatus(lab: Lab, path: string): Promise<number> {
  const url = `https://${labNetwork.vip}:6443/${path}`;
  const result = await runInLab(lab.name, ['curl', '-sk', '-o', '/dev/null', '--max-time', '5', '-w', '%{http_code}', url]);
  return Number(result.stdout);
}

/** Returns the names of the lab's control-plane nodes, in order. */
export function masterNames(lab: Lab): readonly string[] {
  return lab.machines.filter((machine) => machine.role === 'master').map((machine) => machine.name);
}

/** Accesses the API through kubectl on a control-plane node, as the lab's network cannot be reached from here. */
export function apiThrough(lab: Lab, machine: string): Pick<KubernetesClient, 'list' | 'create' | 'update' | 'delete'> {
  const kubectl = async (verb: string, path: string, object?: unknown) => {
    const argv = [
      'kubectl',
      '--kubeconfig',
      '/etc/kubernetes/admin.conf',
      verb,
      '--raw',
      path,
      ...(object === undefined ? [] : ['-f', '-']),
    ];
    return JSON.parse(await onMachine(lab, machine, quote(argv), object === undefined ? undefined : JSON.stringify(object)));
  };
  return {
    list: async (path) => (await kubectl('get', path)).items,
    create: (path, object) => kubectl('create', path, object),
    update: (path, object) => kubectl('replace', path, object),
    delete: async (path) => (await kubectl('delete', path)) !== undefined,
  };
}
