/** containerd's config.toml: version 2 for a host's own containerd, as 1.6 to 2.x read it, and version 3 for that of a bundle. */

export interface ContainerdInput {
  readonly sandboxImage: string;
  /** False without AppArmor in the kernel: containerd would fail to load its profile. */
  readonly appArmor: boolean;
  /** True inside a container, where oom_score_adj cannot be lowered. */
  readonly insideContainer: boolean;
  /** From registryLogins(). */
  readonly logins?: string;
}

export function containerdConfig({ sandboxImage, appArmor, insideContainer, logins = '' }: ContainerdInput): string {
  return `# Written by trivet.
version = 2

[plugins."io.containerd.grpc.v1.cri"]
  # The image in the bundle, which kubeadm uses too: a node without a registry can start pods.
  sandbox_image = "${sandboxImage}"
  disable_apparmor = ${!appArmor}
  restrict_oom_score_adj = ${insideContainer}

[plugins."io.containerd.grpc.v1.cri".cni]
  bin_dir = "/opt/cni/bin"
  conf_dir = "/etc/cni/net.d"

[plugins."io.containerd.grpc.v1.cri".registry]
  config_path = "/etc/containerd/certs.d"
${logins}
[plugins."io.containerd.grpc.v1.cri".containerd.runtimes.runc]
  runtime_type = "io.containerd.runc.v2"

[plugins."io.containerd.grpc.v1.cri".containerd.runtimes.runc.options]
  # One cgroup manager on the host: systemd, for the kubelet and for runc.
  SystemdCgroup = true
`;
}

/** Hosts in containers share their cores. Reading the statistics of all containers every second took 5 % of one for each node. */
const fewerStats = '  stats_collect_period = "30s"\n';

/** For containerd 2.x. Credentials of registries are in their hosts.toml only. */
export function bundledContainerdConfig({ sandboxImage, appArmor, insideContainer }: Omit<ContainerdInput, 'logins'>): string {
  return `# Written by trivet. Your own settings, such as another runtime, belong into a file in /etc/containerd/conf.d.
version = 3
imports = ["/etc/containerd/conf.d/*.toml"]

[plugins."io.containerd.cri.v1.images".pinned_images]
  # The image in the bundle, which kubeadm uses too: a node without a registry can start pods.
  sandbox = "${sandboxImage}"

[plugins."io.containerd.cri.v1.images".registry]
  config_path = "/etc/containerd/certs.d"

[plugins."io.containerd.cri.v1.runtime"]
  disable_apparmor = ${!appArmor}
  restrict_oom_score_adj = ${insideContainer}
${insideContainer ? fewerStats : ''}
[plugins."io.containerd.cri.v1.runtime".cni]
  bin_dirs = ["/opt/cni/bin"]
  conf_dir = "/etc/cni/net.d"

[plugins."io.containerd.cri.v1.runtime".containerd.runtimes.runc]
  runtime_type = "io.containerd.runc.v2"

[plugins."io.containerd.cri.v1.runtime".containerd.runtimes.runc.options]
  # One cgroup manager on the host: systemd, for the kubelet and for runc.
  SystemdCgroup = true
`;
}
