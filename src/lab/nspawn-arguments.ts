/** Arguments of systemd-nspawn: a full systemd that cannot change the clock, swap, modules or settings of this computer. */

export interface NspawnInput {
  readonly id: string;
  readonly hostName: string;
  readonly root: string;
  /** Path of the host's network namespace. */
  readonly namespacePath: string;
  readonly binds: readonly { readonly source: string; readonly path: string }[];
  /** Of this computer, read-only: PATH or SOURCE:PATH. */
  readonly kernelFiles?: readonly string[];
  readonly initArguments: readonly string[];
}

/** Kubernetes needs these in addition to nspawn's default list. The calls in the second list fail with EPERM. */
const allowedCalls = 'add_key keyctl bpf @privileged @mount';
const deniedCalls = '~@swap @module @raw-io kexec_load kexec_file_load acct';

/** The clock and the kernel modules are those of this computer. */
const droppedCapabilities = 'CAP_SYS_TIME,CAP_SYS_MODULE';

/** network: in /proc/sys and /sys, only settings of the host's network namespace are writable. */
export const nspawnEnvironment = {
  SYSTEMD_NSPAWN_API_VFS_WRITABLE: 'network',
  // A killed nspawn would leave its lock file behind; the lab has its own lock.
  SYSTEMD_NSPAWN_LOCK: '0',
} as const;

export function nspawnArguments(input: NspawnInput): readonly string[] {
  return [
    'systemd-nspawn',
    '--quiet',
    `--directory=${input.root}`,
    `--machine=${input.id}`,
    `--hostname=${input.hostName}`,
    '--register=no',
    '--keep-unit',
    '--boot',
    '--console=read-only',
    `--network-namespace-path=${input.namespacePath}`,
    '--resolv-conf=off',
    '--timezone=off',
    '--link-journal=no',
    '--capability=all',
    `--drop-capability=${droppedCapabilities}`,
    `--system-call-filter=${allowedCalls}`,
    `--system-call-filter=${deniedCalls}`,
    // The kubelet reads out-of-memory kills from the kernel log, and does not start without it.
    '--bind=/dev/kmsg',
    ...input.binds.map(({ source, path }) => `--bind=${source}:${path}`),
    ...(input.kernelFiles ?? []).map((file) => `--bind-ro=${file}`),
    ...input.initArguments,
  ];
}
