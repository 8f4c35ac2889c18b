/** Flags that the kubelet no longer has. It does not start with them, and files of an earlier installation may still set them. */

export interface FlagInFile {
  readonly file: string;
  /** Without the leading dashes. */
  readonly flag: string;
}

/** Files that survive a kubeadm reset. */
export const kubeletFlagFiles = ['/etc/default/kubelet', '/etc/sysconfig/kubelet', '/etc/systemd/system/kubelet.service.d/*.conf'];

/** Shell command: prints `FILE:--FLAG` for each flag in the files, except in comments. */
export function flagsInFiles(files: readonly string[]): string {
  return `for file in ${files.join(' ')}; do grep -sv '^[[:space:]]*[#;]' "$file" | grep -HoE --label="$file" -e '--[a-z][a-z-]+'; done`;
}

/** Flags of cAdvisor that the kubelet had by mistake, until 1.37 (kubernetes/kubernetes #139870). */
const cadvisorFlags = [
  ...['application-metrics-count-limit', 'boot-id-file', 'container-hints', 'containerd', 'containerd-namespace', 'enable-load-reader'],
  ...['event-storage-age-limit', 'event-storage-event-limit', 'global-housekeeping-interval', 'log-cadvisor-usage', 'machine-id-file'],
  ...['user', 'password', 'host', 'db', 'table', 'secure', 'buffer-duration'].map((name) => `storage-driver-${name}`),
];

/** The minor version of Kubernetes in which the kubelet lost a flag. */
const removedIn: Readonly<Record<string, number>> = {
  'cadvisor-port': 12,
  'allow-privileged': 15,
  'network-plugin': 24,
  'network-plugin-mtu': 24,
  'non-masquerade-cidr': 24,
  'cni-bin-dir': 24,
  'cni-conf-dir': 24,
  'cni-cache-dir': 24,
  docker: 24,
  'docker-endpoint': 24,
  'image-pull-progress-deadline': 24,
  'dynamic-config-dir': 24,
  ...Object.fromEntries(['logtostderr', 'alsologtostderr', 'log-dir', 'log-file', 'stderrthreshold'].map((flag) => [flag, 26])),
  'container-runtime': 27,
  'keep-terminated-pod-volumes': 31,
  'pod-infra-container-image': 35,
  ...Object.fromEntries(cadvisorFlags.map((flag) => [flag, 37])),
};

/** `version`: of the kubelet, v1.34.4. undefined: it has the flag, or never had it. */
export function removedSince(flag: string, version: string): string | undefined {
  const removed = removedIn[flag];
  const minor = Number(/^v1\.(\d+)/.exec(version)?.[1] ?? 0);
  return removed === undefined || minor < removed ? undefined : `1.${removed}`;
}
