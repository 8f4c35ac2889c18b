/** Phase: a small program on each host restores the kernel state that components need. Components declare it with `keepStep()`. */

import { nodes } from '../../model/cluster.ts';
import type { Host } from '../../model/host.ts';
import type { Phase } from '../../model/phase.ts';
import type { Step } from '../../model/step.ts';
import { shellProgram } from '../shell-program.ts';
import { fileStep, serviceStep, unitStep } from '../steps.ts';

/** The protocol number of trivet's routes, which no routing daemon uses. */
export const routeProtocol = 201;

export const kernelStateProgram = '/usr/local/lib/trivet/kernel-state';
export const kernelStateUnit = 'trivet-kernel-state.service';
const directory = '/etc/trivet/kernel-state';

export interface KernelState {
  /** Names the component: the file's name. */
  readonly name: string;
  /** `ip trivet-pods` */
  readonly tables?: readonly string[];
  readonly routes?: readonly { readonly cidr: string; readonly via: string }[];
  /** By path below /proc/sys. The program sets these itself. */
  readonly sysctls?: readonly (readonly [path: string, value: string])[];
  /** Shell commands that must succeed, run once a minute. `what` is missing otherwise; it has no ` -- `. */
  readonly checks?: readonly { readonly what: string; readonly command: string }[];
  /** A shell command: the rest counts only while it succeeds. It runs only when something is missing. */
  readonly while?: string;
  /** A shell command that restores all but the sysctls. `systemctl try-reload-or-restart` leaves a stopped unit alone. */
  readonly restore?: string;
}

export const kernelState: Phase = {
  name: 'kernel-state',
  summary: 'keep routes, firewall tables and sysctls in place',
  usualSeconds: 1,
  // On adopted hosts, only the scheme may have such state.
  hosts: (cluster) =>
    cluster.hosts.filter((host) => (!host.adopted && nodes(cluster).includes(host)) || cluster.scheme.hosts(cluster).includes(host)),
  adopted: true,
  plan: async ({ host }) => [
    fileStep(host, 'kernel-state/program', kernelStateProgram, kernelStateScript(directory), { mode: 0o755, restarts: kernelStateUnit }),
    unitStep(host, 'kernel-state/unit', kernelStateUnit, unit),
    serviceStep(host, 'kernel-state/service', kernelStateUnit, 'watch routes, firewall tables and sysctls'),
  ],
};

/** After the phases that start the units behind the routes and tables: only what they leave missing is restored here. */
export const restoredKernelState: Phase = {
  name: 'restored-kernel-state',
  summary: 'check routes, firewall tables and sysctls, and restore what is missing',
  usualSeconds: 1,
  hosts: kernelState.hosts,
  adopted: true,
  plan: async ({ host }) => [
    {
      id: 'restored-kernel-state/restore',
      host: host.name,
      title: 'restore missing routes, firewall tables and sysctls',
      action: {
        kind: 'command',
        argv: [kernelStateProgram, 'restore'],
        // On a new host nothing can be missing yet.
        check: ['sh', '-c', `test ! -e ${kernelStateProgram} || ${kernelStateProgram} check`],
        timeoutSeconds: 60,
        hint: `see journalctl -u ${kernelStateUnit} on that host`,
      },
    },
  ],
};

/** Declares the state of a component; takes effect within a minute. */
export function keepStep(host: Host, id: string, state: KernelState): Step {
  const path = `${directory}/${state.name}`;
  const lines = [
    ...(state.tables ?? []).map((table) => `table ${table}`),
    ...(state.routes ?? []).map(({ cidr, via }) => `route ${cidr} via ${via}`),
    ...(state.sysctls ?? []).map(([name, value]) => `sysctl ${name} ${value}`),
    ...(state.checks ?? []).map(({ what, command }) => `check ${what} -- ${command}`),
    ...(state.while === undefined ? [] : [`while ${state.while}`]),
    ...(state.restore === undefined ? [] : [`restore ${state.restore}`]),
  ];
  const content = `# Written by trivet: ${kernelStateProgram} keeps this.\n${lines.map((line) => `${line}\n`).join('')}`;
  return fileStep(host, id, path, content);
}

/** Every 8 s: a Service that lost its rules is back within 11 s. */
export function kernelStateScript(path: string, intervalSeconds = 8): string {
  return shellProgram('components/kernel-state/kernel-state.sh', { directory: path, protocol: routeProtocol, interval: intervalSeconds });
}

const unit = `# Written by trivet.
[Unit]
Description=trivet: restores routes, firewall tables and sysctls that other programs remove
StartLimitIntervalSec=0

[Service]
ExecStart=${kernelStateProgram} watch
Restart=always
RestartSec=1s
RuntimeDirectory=trivet-kernel-state
RuntimeDirectoryPreserve=restart

[Install]
WantedBy=multi-user.target
`;
