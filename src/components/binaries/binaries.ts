/** Phase: install the Kubernetes programs and the kubelet's unit. */

import { type BundleFile, isHelm, isRclone } from '../../model/bundle.ts';
import { type Cluster, hasHostedMember, nodes } from '../../model/cluster.ts';
import type { Host } from '../../model/host.ts';
import type { Phase } from '../../model/phase.ts';
import { cniPlugins } from '../../versions/cni-plugins.ts';
import { bundledContainerd, getsBundled, isOfRuntime } from '../containerd/bundled-containerd.ts';
import { installedContainerd } from '../containerd/installed-containerd.ts';
import { hostBundle } from '../host/architecture.ts';
import { kubernetesState } from '../kubeadm/kubernetes-state.ts';
import { securityLevel } from '../kubeadm/security/level.ts';
import { kubeletDropIn, kubeletUnit } from '../kubelet/kubelet-unit.ts';
import { fileStep, serviceStep, stepOf } from '../steps.ts';
import { isOfTools } from '../tools/installed-tools.ts';
import { bundledPlugins, isPlugin } from './bundled-plugins.ts';
import { cniDirectory } from './cni-directory.ts';
import { ownPrograms } from './own-programs.ts';

/** etcd's programs, and kubeadm for its certificates. */
const forMembers = ['etcd', 'etcdctl', 'etcdutl', 'kubeadm'];

/** Without it, crictl warns at every call and tries the sockets of other runtimes. */
const crictlConfig = '# Written by trivet.\nruntime-endpoint: unix:///run/containerd/containerd.sock\n';

export const binaries: Phase = {
  name: 'binaries',
  summary: 'Kubernetes programs, containerd and the kubelet unit',
  usualSeconds: 8,
  hosts: (cluster) => cluster.hosts.filter((host) => nodes(cluster).includes(host) || hasOnlyMember(cluster, host)),
  plan: async (input) => {
    const { cluster, host, read } = input;
    const bundle = await hostBundle(input);
    const bundled = bundledContainerd({ openBundle: bundle });
    const [{ completed }, pluginDirectory, own, cni, level, isWanted] = await Promise.all([
      read(host, kubernetesState),
      read(host, cniDirectory),
      read(host, ownPrograms),
      bundledPlugins(input),
      securityLevel(cluster, read),
      bundled !== undefined && read(host, installedContainerd).then((installed) => getsBundled(cluster, installed)),
    ]);
    const step = stepOf(host, 'binaries');
    const onlyEtcd = hasOnlyMember(cluster, host);
    const upload = (file: BundleFile, path: string) =>
      step(`upload-${nameOf(file)}`, `upload ${nameOf(file)} (${Math.round(file.bytes / 1e6)} MB)`, {
        kind: 'upload',
        source: `${bundle?.directory}/${file.path}`,
        path,
        sha256: file.sha256,
        bytes: file.bytes,
        mode: 0o755,
      });
    const programs = (bundle?.manifest.files ?? []).filter(
      (file) => file.part === 'binary' && !isOfRuntime(file) && !isPlugin(file) && !isOfTools(file) && !isHelm(file) && !isRclone(file),
    );
    const uploads = programs.flatMap((file) => {
      const links = linksOf(file, programs, cluster, host);
      // A backup is tried in a scratch etcd, which it finds beside etcdctl.
      if (links.length === 0 && !(host.roles.includes('master') && nameOf(file) === 'etcd')) return [];
      const target = `/opt/trivet/bin/${bundle?.manifest.kubernetesVersion}/${nameOf(file)}`;
      return [
        upload(file, target),
        ...links.map((link) => step(`link-${link}`, `link ${link}`, { kind: 'link', path: `/usr/local/bin/${link}`, target })),
      ];
    });
    if (onlyEtcd) return uploads;
    const containerd = isWanted ? bundled : undefined;
    // Without a bundle, the kubelet may be that of Kubernetes' own packages.
    const kubelet = bundle === undefined ? own.kubelet : undefined;
    const plugins = pluginDirectory === own.pluginDirectory ? [] : Object.keys(cniPlugins).filter((name) => !own.plugins.has(name));
    const unitFile = (id: string, name: string, content: string) =>
      fileStep(host, `binaries/${id}`, `/etc/systemd/system/${name}`, content, {
        title: `write ${name}`,
        mode: level === 'none' ? 0o644 : 0o600,
      });
    return [
      ...uploads,
      ...(!programs.some((file) => nameOf(file) === 'crictl') || completed || own.hasCrictlConfig
        ? []
        : [fileStep(host, 'binaries/crictl-config', '/etc/crictl.yaml', crictlConfig)]),
      // Its unit decides which version runs.
      ...(containerd?.files ?? []).map((file) => upload(file, `${containerd?.directory}/${nameOf(file)}`)),
      ...(kubelet === undefined
        ? []
        : [step('link-kubelet', 'link kubelet', { kind: 'link', path: '/usr/local/bin/kubelet', target: kubelet })]),
      ...(cni?.files ?? [])
        .filter((file) => plugins.includes(nameOf(file)))
        .map((file) => upload(file, `${cni?.directory}/${nameOf(file)}`)),
      // One link for each plugin: another pod network may add its own. Where the directory itself is a link, nothing is missing.
      ...plugins.map((name) =>
        step(`plugin-${name}`, `link the CNI plugin ${name}`, {
          kind: 'link',
          path: `/opt/cni/bin/${name}`,
          target: `${cni?.directory ?? own.pluginDirectory}/${name}`,
        }),
      ),
      unitFile('kubelet-unit', 'kubelet.service', kubeletUnit()),
      unitFile('kubelet-flags', 'kubelet.service.d/10-kubeadm.conf', kubeletDropIn()),
      // Until kubeadm has configured the kubelet, kubeadm starts it.
      serviceStep(host, 'binaries/kubelet', 'kubelet.service', 'run the kubelet at every boot', { active: completed ? true : undefined }),
    ];
  },
};

/** Compiled bundles do not list etcd, as their etcdctl is also etcd. Only etcd members get that name. */
function linksOf(file: BundleFile, programs: readonly BundleFile[], cluster: Cluster, host: Host): readonly string[] {
  const names = file.names ?? [nameOf(file)];
  if (!hasHostedMember(cluster, host)) return names.filter((name) => name !== 'etcd');
  const listed = programs.some((program) => program.names?.includes('etcd'));
  const all = !listed && names.includes('etcdctl') ? [...names, 'etcd'] : names;
  return hasOnlyMember(cluster, host) ? all.filter((name) => forMembers.includes(name)) : all;
}

function nameOf(file: BundleFile): string {
  return file.path.slice(file.path.lastIndexOf('/') + 1);
}

/** A host with an etcd member that is not a node. */
function hasOnlyMember(cluster: Cluster, host: Host): boolean {
  return hasHostedMember(cluster, host) && !nodes(cluster).includes(host);
}
