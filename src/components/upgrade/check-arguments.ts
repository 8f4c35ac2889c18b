/** Phase: the programs of all versions on the way accept the settings of today's components. Found by running them, not from a list. */

import type { Bundle } from '../../model/bundle.ts';
import { hasHostedMember, masters, nodes } from '../../model/cluster.ts';
import type { JsonObject } from '../../model/json.ts';
import type { Phase, PlanInput } from '../../model/phase.ts';
import { asList, asObject } from '../apply-difference.ts';
import { etcdUnit } from '../etcd/etcd-paths.ts';
import { lines } from '../host/sections.ts';
import { completedMaster } from '../kubeadm/joining.ts';
import { upgradeRecord } from '../kubeadm/upgrade-record.ts';
import { addonWorkloads } from '../kubeadm-addons/addon-workloads.ts';
import { storedSettings } from '../settings/cluster-settings.ts';
import { shellProgram } from '../shell-program.ts';
import { removeStep } from '../steps.ts';
import { storedPrereleases } from './cluster-use.ts';
import { controlPlaneFiles, manifest } from './upgrade-control-plane.ts';
import { upgradedFiles } from './upgraded-files.ts';

const untriedPath = '/run/trivet-untried';

/** After checkArguments: warns of the programs that it could not run. */
export const untriedArguments: Phase = {
  name: 'untried-arguments',
  summary: 'name the components whose settings could not be tried',
  usualSeconds: 1,
  hosts: (cluster) => cluster.hosts.filter((host) => nodes(cluster).includes(host) || hasHostedMember(cluster, host)),
  plan: async ({ host, read }) => {
    const names = await read(host, { name: 'untried', argv: ['cat', untriedPath], parse: ({ stdout }) => lines(stdout).join(', ') });
    if (names === '') return [];
    const warning = `the settings were not tried with ${names}: ctr cannot mount the image, or the program is not where expected. A component that does not start gets its former version back`;
    return [{ ...removeStep(host, 'untried-arguments/warn', untriedPath), warning, bookkeeping: true }];
  },
};

/** The programs and images must be on the hosts. */
export function checkArguments(bundles: readonly Bundle[]): Phase {
  const summary = 'try the settings of the components with the new programs';
  return {
    name: 'check-arguments',
    summary,
    usualSeconds: 5,
    hosts: untriedArguments.hosts,
    plan: async (input) => {
      const { cluster, host, read } = input;
      // A version that is under way has passed, and up could not correct anything now. Later ones are tried when they begin.
      const records = await Promise.all(masters(cluster).map((master) => read(master, upgradeRecord)));
      if (records.some((record) => record !== undefined)) return [];
      const { pods, parameters } = await clusterWide(input);
      const tried = await Promise.all(bundles.map((bundle) => argumentsAt(input, bundle, pods)));
      const argv = ['sh', '-c', shellProgram('components/upgrade/check-arguments.sh', parameters), 'check-arguments', ...tried.flat()];
      return [
        {
          id: 'check-arguments/try',
          host: host.name,
          title: summary,
          action: {
            kind: 'command',
            // What it finds needs a decision: the command only prints it.
            argv,
            check: argv,
            timeoutSeconds: 120,
            hint: `nothing was changed yet. Remove these settings from spec.kubernetes.kubeadm in the cluster file, and run trivet up; if they were made by hand, as in /etc/default/kubelet, remove them there and restart the component. Then run trivet upgrade again`,
          },
        },
      ];
    },
  };
}

interface ComponentPod {
  readonly component: string;
  readonly pod: JsonObject;
}

/** kube-proxy and the stored objects are the same everywhere, so one host tries them. */
async function clusterWide({ cluster, host, read }: PlanInput) {
  if ((await completedMaster(cluster, read)) !== host) return { pods: [], parameters: { proxy_config: '', stored: '' } };
  const [settings, { kubeProxy }, stored] = await Promise.all([
    read(host, storedSettings),
    read(host, addonWorkloads),
    read(host, storedPrereleases),
  ]);
  return {
    pods: kubeProxy && settings.kubeProxy ? [{ component: 'kube-proxy', pod: asObject(kubeProxy.spec.template) }] : [],
    parameters: { proxy_config: settings.kubeProxy?.config ?? '', stored: stored.join('\n') },
  };
}

/** For the script: version, name, image or unit, and arguments of each component. */
async function argumentsAt(input: PlanInput, bundle: Bundle, addons: readonly ComponentPod[]): Promise<readonly string[]> {
  const { cluster, host } = input;
  const { kubernetesVersion: version, files } = bundle.manifest;
  const images = files.flatMap((file) => file.images ?? []);
  const pods = [...(await staticPods(input, bundle)), ...addons].flatMap(({ component, pod }) => {
    const container = asObject(asList(asObject(pod.spec).containers)[0]);
    // The pod may have the same image from a mirror. An etcd whose tag the cluster file pins does not get that of the bundle.
    const tag = component === 'etcd' ? String(container.image).split(':').at(-1) : version;
    const image = images.find((reference) => reference.endsWith(`/${component}:${tag}`));
    const words = [...asList(container.command).slice(1), ...asList(container.args)];
    return image === undefined ? [] : [version, component, image, words.join('\n')];
  });
  return [
    ...pods,
    ...(hasHostedMember(cluster, host) ? [version, 'etcd', etcdUnit, ''] : []),
    ...(nodes(cluster).includes(host) ? [version, 'kubelet', 'kubelet.service', ''] : []),
  ];
}

/** As the upgrade would write them. Throws CLUSTER_FILE if the new kubeadm refuses its own settings, such as a feature gate. */
async function staticPods(input: PlanInput, openBundle: Bundle): Promise<readonly ComponentPod[]> {
  const { cluster, host } = input;
  if (!host.roles.includes('master')) return [];
  const version = openBundle.manifest.kubernetesVersion;
  const next = { ...input, cluster: { ...cluster, openBundle, kubernetes: { ...cluster.kubernetes, version } } };
  return [
    ...((await upgradedFiles(next, 'control-plane all', controlPlaneFiles)) ?? []),
    ...(cluster.etcd.name === 'stacked' ? ((await upgradedFiles(next, 'etcd local', [manifest('etcd')])) ?? []) : []),
  ];
}
