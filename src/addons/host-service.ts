/** A shell program that an add-on runs on hosts, as a unit with its files in a directory of its own. */

import { fileStep, removeStep, serviceStep, stoppedStep, unitStep } from '../components/steps.ts';
import type { Host } from '../model/host.ts';
import type { Secret } from '../model/secret.ts';
import type { Step } from '../model/step.ts';

export interface HostService {
  /** Of its phase; the unit is trivet-NAME.service. */
  readonly name: string;
  readonly description: string;
  readonly program: string;
  /** By their names in /etc/trivet/NAME. Only root reads them. */
  readonly files: Readonly<Record<string, string | Secret>>;
}

export function serviceSteps(host: Host, { name, description, program, files }: HostService): readonly Step[] {
  const unit = `trivet-${name}.service`;
  const directory = `/etc/trivet/${name}`;
  const text = `# Written by trivet.
[Unit]
Description=trivet: ${description}
After=network.target
StartLimitIntervalSec=0

[Service]
ExecStart=/bin/sh ${directory}/run.sh
WorkingDirectory=${directory}
RuntimeDirectory=trivet-${name}
Environment=HOME=/run/trivet-${name}
Restart=always
RestartSec=2
NoNewPrivileges=yes
ProtectSystem=full
ProtectHome=yes
PrivateTmp=yes

[Install]
WantedBy=multi-user.target
`;
  return [
    ...Object.entries({ ...files, 'run.sh': program }).map(([id, content]) =>
      fileStep(host, `${name}/${id}`, `${directory}/${id}`, content, { mode: 0o600, restarts: unit }),
    ),
    unitStep(host, `${name}/unit`, unit, text),
    serviceStep(host, `${name}/service`, unit, `run ${unit}`),
  ];
}

/** For the phase remove-NAME. */
export function serviceRemoval(host: Host, name: string, further: readonly string[]): readonly Step[] {
  const unit = `trivet-${name}.service`;
  const paths = [`/etc/systemd/system/${unit}`, `/etc/trivet/${name}`, ...further];
  return [
    stoppedStep(host, `remove-${name}/stop`, unit),
    ...paths.map((path, index) => removeStep(host, `remove-${name}/${index}`, path)),
    // systemd lists a unit whose stop went badly as failed, also without its file, and calls the host degraded.
    {
      id: `remove-${name}/forget`,
      host: host.name,
      title: `let systemd forget ${unit}`,
      action: {
        kind: 'command',
        argv: ['sh', '-c', '! systemctl -q is-failed "$1" || systemctl reset-failed "$1"', 'forget-unit', unit],
        check: ['sh', '-c', '[ ! -e "/etc/systemd/system/$1" ] && ! systemctl -q is-failed "$1"', 'forget-unit', unit],
        timeoutSeconds: 60,
      },
    },
  ];
}
