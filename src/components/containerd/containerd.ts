/** Phases: containerd, configured for Kubernetes and running. */

import { type Cluster, nodes } from '../../model/cluster.ts';
import type { Host } from '../../model/host.ts';
import type { Phase, PlanInput } from '../../model/phase.ts';
import { Secret } from '../../model/secret.ts';
import type { Step } from '../../model/step.ts';
import { defaultKubernetesVersion, versionsOfMinor, versionsToBuild } from '../../versions/versions.ts';
import { hostEnvironment } from '../host/environment.ts';
import { kubernetesState } from '../kubeadm/kubernetes-state.ts';
import { fileStep, serviceStep, stepOf, unitStep } from '../steps.ts';
import { isTooOldToReplace, wantedDirectory } from './bundled-containerd.ts';
import { bundledContainerdConfig, containerdConfig } from './containerd-config.ts';
import { containerdDropIn, containerdUnit } from './containerd-unit.ts';
import { type InstalledContainerd, installedContainerd } from './installed-containerd.ts';
import { proxySteps } from './proxy.ts';
import { registryLogins, registrySteps } from './registry-files.ts';

/** On a node that has joined, the containerd that it has: see replacedRuntime. */
export const runtime: Phase = {
  name: 'runtime',
  summary: 'containerd, configured and running',
  usualSeconds: 3,
  hosts: nodes,
  plan: async (input) => {
    const { cluster, host, read } = input;
    const [installed, { completed }] = await Promise.all([
      read(host, installedContainerd),
      read(host, kubernetesState),
      // Read together with the others.
      read(host, hostEnvironment),
    ]);
    const keeps = completed && (installed.own !== undefined || installed.other !== undefined);
    return runtimeSteps(input, installed, keeps ? installed.own : wantedDirectory(cluster, installed));
  },
};

/** For a rolling stage, or a drained node: a containerd that does not start stops at the first node. Pods keep running meanwhile. */
export const replacedRuntime: Phase = {
  name: 'replaced-runtime',
  summary: 'replace containerd by that of the bundle',
  usualSeconds: 1,
  hosts: nodes,
  plan: async (input) => {
    const { cluster, host, read } = input;
    const [installed, { completed }] = await Promise.all([read(host, installedContainerd), read(host, kubernetesState)]);
    const directory = wantedDirectory(cluster, installed);
    if (directory === installed.own || !completed) return [];
    if (installed.own === undefined && isTooOldToReplace(installed.other?.version ?? '')) return [];
    return runtimeSteps(input, installed, directory);
  },
};

/** `directory`: of the bundle's containerd; undefined: the host has its own. */
async function runtimeSteps(
  { cluster, host, read }: PlanInput,
  { other, proxy }: InstalledContainerd,
  directory: string | undefined,
): Promise<readonly Step[]> {
  const { appArmor, insideContainer } = await read(host, hostEnvironment);
  const sandboxImage = cluster.openBundle?.manifest.pauseImage ?? defaultPauseImage(cluster);
  const logins = directory === undefined ? registryLogins(cluster) : '';
  const input = { sandboxImage, appArmor, insideContainer };
  const config = directory === undefined ? containerdConfig({ ...input, logins }) : bundledContainerdConfig(input);
  const step = stepOf(host, 'runtime');
  const configFile = fileStep(host, 'runtime/config', '/etc/containerd/config.toml', logins === '' ? config : new Secret(config), {
    mode: logins === '' ? 0o644 : 0o600,
    restarts: 'containerd.service',
  });
  return [
    ...registrySteps(cluster, host),
    ...proxySteps(cluster, host, proxy === true),
    // The unit comes first: containerd 2 also reads the other configuration, but 1.7 not that of 2.
    ...(directory === undefined ? [configFile, dropIn(host)] : [ownUnit(host, directory, other !== undefined), configFile]),
    // For operators. containerd itself finds its shim and runc beside it.
    ...(directory === undefined ? [] : ['containerd', 'ctr', 'runc']).map((name) =>
      step(`link-${name}`, `link ${name}`, { kind: 'link', path: `/usr/local/bin/${name}`, target: `${directory}/${name}` }),
    ),
    serviceStep(host, 'runtime/containerd', 'containerd.service', 'run containerd'),
  ];
}

function dropIn(host: Host): Step {
  const name = 'containerd.service.d/10-trivet.conf';
  return fileStep(host, 'runtime/unit', `/etc/systemd/system/${name}`, containerdDropIn(), { title: `write ${name}` });
}

/** `hasOther`: the data of another containerd are the user's. */
function ownUnit(host: Host, directory: string, hasOther: boolean): Step {
  return {
    ...unitStep(host, 'runtime/own-unit', 'containerd.service', containerdUnit(directory)),
    title: `write containerd.service, for ${directory}`,
    ...(hasOther ? {} : { undo: { removes: ['/var/lib/containerd', '/run/containerd', '/run/nri', '/opt/containerd'] } }),
  };
}

/** Without a bundle: the image that kubeadm expects, from the same registry or mirror as its other images. */
function defaultPauseImage({ kubernetes: { kubeadm, version } }: Cluster): string {
  const { pause } = versionsOfMinor(version) ?? versionsToBuild(defaultKubernetesVersion);
  return `${kubeadm.cluster.imageRepository ?? 'registry.k8s.io'}/pause:${pause}`;
}
