/** Phases: the user's files and commands on the hosts. */

import { hash, randomUUID } from 'node:crypto';
import { type Cluster, nodes } from '../../model/cluster.ts';
import type { Fact } from '../../model/fact.ts';
import { Failure } from '../../model/failure.ts';
import { forHost, type HookEvent } from '../../model/host-extras.ts';
import type { Phase, PlanInput } from '../../model/phase.ts';
import type { Step } from '../../model/step.ts';
import { kubernetesState } from '../kubeadm/kubernetes-state.ts';
import { shellProgram } from '../shell-program.ts';

const directory = '/var/lib/trivet/hooks';
/** While it exists, afterUncordon is due. */
const drained = `${directory}/drained`;
const isDrained: Fact<boolean> = { name: 'hooks-drained', argv: ['test', '-e', drained], parse: ({ code }) => code === 0 };

export const ownFiles: Phase = {
  name: 'own-files',
  summary: 'copy the files of spec.files',
  usualSeconds: 1,
  hosts: ({ hosts, extras }) => hosts.filter((host) => forHost(extras?.files, host).length > 0),
  adopted: true,
  plan: async ({ cluster, host, read }) => {
    const files = forHost(cluster.extras?.files, host);
    const [taken] = await read(host, directoriesAmong(files.map(({ path }) => path)));
    if (taken) {
      throw new Failure('CLUSTER_FILE', `${taken} is a directory`, {
        host: host.name,
        remedy: `in spec.files, name the file itself: path: ${taken}/NAME`,
      });
    }
    return files.map(({ path, source, sha256, bytes, mode }) => ({
      id: `own-files/${hash('sha256', path).slice(0, 12)}`,
      host: host.name,
      title: `copy your file ${path} (mode ${mode})`,
      action: { kind: 'upload', source, path, sha256, bytes, mode: Number.parseInt(mode, 8) },
    }));
  },
};

const directoriesAmong = (paths: readonly string[]): Fact<readonly string[]> => ({
  name: 'own-directories',
  argv: ['find', '-H', ...paths, '-maxdepth', '0', '-type', 'd'],
  parse: ({ stdout }) => stdout.split('\n'),
});

export const beforeJoin: Phase = {
  name: 'before-join',
  summary: 'run the hooks of new nodes',
  usualSeconds: 5,
  hosts: (cluster) => withHooks(cluster, nodes, 'beforeJoin'),
  plan: async (input) => {
    const { cluster, host, read } = input;
    if ((await read(host, kubernetesState)).completed) return [];
    const token = hash('sha256', JSON.stringify(forHost(cluster.hooks?.beforeJoin, host)));
    return [hookStep(input, 'beforeJoin', `${directory}/prepared`, token)];
  },
};

type IsDue = (input: PlanInput) => Promise<boolean>;

/** A repeated command runs them again: the operator may have put the node back by hand. */
export function beforeDrain(hosts: Phase['hosts'], isDue: IsDue = async () => true): Phase {
  const token = randomUUID();
  return {
    name: 'before-drain',
    summary: 'run the hooks before a drain',
    usualSeconds: 5,
    hosts: (cluster) => withHooks(cluster, hosts, 'beforeDrain', 'afterUncordon'),
    adopted: true,
    preliminary: true,
    plan: async (input) => ((await isDue(input)) ? [hookStep(input, 'beforeDrain', drained, token)] : []),
  };
}

/** `willDrain`: for a plan, which is made before the drain. */
export function afterUncordon(hosts: Phase['hosts'], willDrain: IsDue): Phase {
  return {
    name: 'after-uncordon',
    summary: 'run the hooks after an uncordon',
    usualSeconds: 5,
    hosts: (cluster) => withHooks(cluster, hosts, 'beforeDrain', 'afterUncordon'),
    adopted: true,
    dueLater: true,
    plan: async (input) =>
      (await input.read(input.host, isDrained)) || (await willDrain(input)) ? [hookStep(input, 'afterUncordon', drained, '')] : [],
  };
}

function withHooks(cluster: Cluster, hosts: Phase['hosts'], ...events: readonly HookEvent[]): Cluster['hosts'] {
  return hosts(cluster).filter((host) => events.some((event) => forHost(cluster.hooks?.[event], host).length > 0));
}

function hookStep({ cluster, host }: PlanInput, event: HookEvent, marker: string, token: string): Step {
  const hooks = forHost(cluster.hooks?.[event], host).map(({ run, timeoutSeconds = 600 }) => ({ run, seconds: timeoutSeconds }));
  const program = shellProgram('components/hooks/hooks.sh', { marker, token, host: host.name, roles: host.roles.join(' ') });
  const commands = hooks.map(({ run }) => run.trim().replaceAll(/\s*\n\s*/g, ' ⏎ ')).join('; then ');
  return {
    id: `hooks/${event}/${host.name}`,
    host: host.name,
    title: hooks.length === 0 ? 'note which hooks are due' : `run ${event}: ${commands}`,
    action: {
      kind: 'command',
      argv: ['sh', '-c', program, 'hooks', ...hooks.flatMap(({ run, seconds }) => [String(seconds), run])],
      check: token === '' ? ['test', '!', '-e', marker] : ['grep', '-qsx', token, marker],
      timeoutSeconds: hooks.reduce((sum, { seconds }) => sum + seconds, 60),
      once: true,
      hint: `no further host was started. Correct ${host.name} or spec.hooks.${event}, and run the same command again`,
    },
    undo: { removes: [directory] },
  };
}
