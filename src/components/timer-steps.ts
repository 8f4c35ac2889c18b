/** A shell program that a timer runs on a host. */

import type { Host } from '../model/host.ts';
import type { Step } from '../model/step.ts';
import { fileStep, serviceStep, unitStep } from './steps.ts';

interface Timer {
  /** The units are trivet-NAME.timer and trivet-NAME.service. */
  readonly name: string;
  readonly description: string;
  readonly script: string;
  readonly everySeconds: number;
  /** The program's argument, and that of a second call after it, however it has ended. */
  readonly verbs?: readonly [string, string];
}

export function timerSteps(host: Host, { name, description, script, everySeconds, verbs }: Timer): readonly Step[] {
  const [timer, program] = [`trivet-${name}.timer`, `/etc/trivet/${name}/run.sh`];
  const head = `# Written by trivet.\n[Unit]\nDescription=trivet: ${description}\n`;
  const timerText = `${head}
[Timer]
OnActiveSec=1
OnUnitInactiveSec=${everySeconds}
AccuracySec=1

[Install]
WantedBy=timers.target
`;
  const serviceText = `${head}
[Service]
Type=oneshot
ExecStart=-/bin/sh ${program}${verbs ? ` ${verbs[0]}\nExecStopPost=/bin/sh ${program} ${verbs[1]}` : ''}
RuntimeDirectory=trivet-${name}
Environment=HOME=/run/trivet-${name}
Nice=10
LogLevelMax=notice
SyslogLevel=notice
NoNewPrivileges=yes
ProtectSystem=full
ProtectHome=yes
`;
  return [
    fileStep(host, `${name}/program`, program, script, { mode: 0o600 }),
    fileStep(host, `${name}/service`, `/etc/systemd/system/trivet-${name}.service`, serviceText),
    unitStep(host, `${name}/timer`, timer, timerText),
    serviceStep(host, `${name}/${timer}`, timer, `run ${timer}`),
  ];
}
