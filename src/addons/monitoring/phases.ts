/** Phases: every host serves its metrics to Prometheus, and two nodes are prepared to run it. */

import { snapshotDirectory } from '../../components/backup/backup-paths.ts';
import { backups } from '../../components/backup/backups.ts';
import { apiList, itemsOf } from '../../components/kubeadm/api-list.ts';
import { completedMaster } from '../../components/kubeadm/joining.ts';
import { kubectl, kubectlArgv } from '../../components/kubeadm/kubectl.ts';
import { shellProgram } from '../../components/shell-program.ts';
import { fileStep } from '../../components/steps.ts';
import { hasAddon } from '../../model/addon.ts';
import type { Named } from '../../model/api-objects.ts';
import { masters, nodes, reachableHosts, workers } from '../../model/cluster.ts';
import type { Host } from '../../model/host.ts';
import type { Phase, PlanInput } from '../../model/phase.ts';
import { Secret } from '../../model/secret.ts';
import type { Step } from '../../model/step.ts';
import { serviceRemoval, serviceSteps } from '../host-service.ts';
import { actsForCluster } from '../install/phases.ts';
import { gateConfig, gatePort, targetsFile } from './targets.ts';

const label = 'trivet.dev/monitoring';
const configuration = '/etc/trivet/monitoring';
export const dataDirectory = '/var/lib/trivet-monitoring';

const labelled = apiList<Named>(`/api/v1/nodes?labelSelector=${label}%3Dtrue`);
const secret = {
  ...apiList<{ readonly data: Readonly<Record<string, string>> }>(
    '/api/v1/namespaces/trivet-monitoring/secrets?fieldSelector=metadata.name%3Dkeys',
  ),
  secret: true,
};

interface Placement {
  readonly keys: Readonly<Record<string, string>> | undefined;
  readonly servers: readonly Host[];
  readonly unlabelled: readonly Host[];
}

/** Prometheus stays where its data are. Workers come first: they outlive a control plane that has lost its quorum. */
async function placement({ cluster, read }: PlanInput): Promise<Placement> {
  const master = await completedMaster(cluster, read);
  const [listed, stored] = master === undefined ? [] : await Promise.all([read(master, labelled), read(master, secret)]);
  const names = listed === undefined ? [] : itemsOf(listed, 'the nodes').map(({ metadata }) => metadata.name);
  const running = nodes(cluster).filter(({ name, labels }) => names.includes(name) || labels[label] === 'true');
  const candidates = reachableHosts(cluster, [...workers(cluster), ...masters(cluster).toReversed()]);
  const unlabelled = candidates
    .filter((host) => !running.includes(host) && !(label in host.labels))
    .slice(0, Math.max(0, 2 - running.length));
  return { keys: stored && itemsOf(stored, 'the keys of monitoring')[0]?.data, servers: [...running, ...unlabelled], unlabelled };
}

/** A run in which hosts leave only keeps an installation up to date. */
const installs = ({ cluster }: PlanInput): boolean => !cluster.leaving?.length || cluster.addonSteps?.install !== undefined;

function command(host: Host, id: string, title: string, argv: readonly string[], check: string): Step {
  return { id, host: host.name, title, action: { kind: 'command', argv, check: ['sh', '-c', check], timeoutSeconds: 90 } };
}

export const monitoringNodes: Phase = {
  name: 'monitoring-nodes',
  summary: 'choose the nodes for Prometheus, and create its keys',
  usualSeconds: 1,
  hosts: (cluster) => (hasAddon(cluster, 'monitoring') ? masters(cluster) : []),
  adopted: true,
  plan: async (input) => {
    if (!(await actsForCluster(input))) return [];
    const { keys, unlabelled } = await placement(input);
    if (keys === undefined && !installs(input)) return [];
    const create = ['sh', '-c', shellProgram('addons/monitoring/keys.sh', {})];
    const store = command(
      input.host,
      'monitoring-nodes/keys',
      'create the keys of monitoring',
      create,
      `${kubectl} -n trivet-monitoring get secret keys`,
    );
    const labels = unlabelled.map(({ name }) => {
      const argv = [...kubectlArgv, 'label', '--overwrite', 'node', name, `${label}=true`];
      const check = `${kubectl} get nodes -l ${label}=true -o name | grep -qxF node/${name}`;
      return command(input.host, `monitoring-nodes/label-${name}`, `run Prometheus on ${name}`, argv, check);
    });
    return keys === undefined ? [store, ...labels] : labels;
  },
};

export const metrics: Phase = {
  name: 'metrics',
  summary: 'serve the metrics of each host to Prometheus alone',
  usualSeconds: 2,
  hosts: (cluster) => (hasAddon(cluster, 'monitoring') ? cluster.hosts : []),
  adopted: true,
  plan: async (input) => {
    const { cluster, host } = input;
    const { keys, servers } = await placement(input);
    if (keys === undefined && !installs(input)) return [];
    const { endpoint, backup } = cluster;
    const hours = backups.hosts(cluster).includes(host) ? backup.everyHours : undefined;
    const program = shellProgram('addons/monitoring/metrics.sh', {
      vip: cluster.scheme.vipHosts(cluster).includes(host) ? endpoint.address : '',
      endpoint: nodes(cluster).includes(host) ? `https://${endpoint.domain}:${endpoint.port}` : '',
      backup_seconds: hours === undefined ? '' : hours * 3600,
      snapshots: snapshotDirectory,
    });
    const pems = ['host.crt', 'host.key', 'prometheus.crt'].map((name) => [name, new Secret(atob(keys?.[name] ?? ''))]);
    const files = { ...Object.fromEntries(pems), 'nginx.conf': gateConfig(cluster, host) };
    const hint = `on that host: journalctl -u trivet-metrics -n 20; another program may use port ${gatePort}`;
    return [
      ...serviceSteps(host, { name: 'metrics', description: 'serves the metrics of this host to Prometheus', program, files }),
      {
        id: 'metrics/listens',
        host: host.name,
        title: `wait until nginx listens on port ${gatePort}`,
        action: { kind: 'wait', argv: ['test', '-s', '/run/trivet-metrics/nginx.pid'], everySeconds: 0.5, deadlineSeconds: 60, hint },
      },
      ...(servers.includes(host) ? serverSteps(input, servers) : []),
    ];
  },
};

/** The pod waits for its data directory, so that comes last. A new Alertmanager finds the running one, which needs no restart. */
function serverSteps({ cluster, host }: PlanInput, servers: readonly Host[]): readonly Step[] {
  const flags = servers.map((one) => `--cluster.${one === host ? 'listen-address' : 'peer'}=${one.internalAddress}:19094\n`);
  const files = Object.entries({ 'targets.json': targetsFile(cluster), peers: flags.sort().join('') }).map(([name, content]) =>
    fileStep(host, `metrics/${name}`, `${configuration}/${name}`, content),
  );
  const create = ['install', '-d', '-m', '700', '-o', '65090', '-g', '65090', dataDirectory];
  return [
    ...files,
    { ...command(host, 'metrics/data', `create ${dataDirectory}`, create, `test -d ${dataDirectory}`), undo: { removes: [dataDirectory] } },
  ];
}

export const removeMetrics: Phase = {
  name: 'remove-metrics',
  summary: 'serve no more metrics',
  usualSeconds: 2,
  hosts: (cluster) => cluster.hosts,
  adopted: true,
  plan: async (input) => {
    const inside = `${kubectl} -n trivet-monitoring`;
    const script = `${inside} delete secret keys --ignore-not-found && ${kubectl} label nodes -l ${label}=true ${label}-`;
    const check = `left=$(${inside} get secret keys --ignore-not-found && ${kubectl} get nodes -l ${label}=true -o name) && [ -z "$left" ]`;
    const forget = command(input.host, 'remove-metrics/keys', 'delete the keys and labels of monitoring', ['sh', '-c', script], check);
    return [...serviceRemoval(input.host, 'metrics', [configuration]), ...((await actsForCluster(input)) ? [forget] : [])];
  },
};
