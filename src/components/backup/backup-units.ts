/** systemd units that make backups. The hosts take turns. */

import { withoutProxies } from '../without-proxies.ts';

export const backupTimerName = 'trivet-backup.timer';
export const backupServiceName = 'trivet-backup.service';
export const backupRetryName = 'trivet-backup-retry.timer';

/** Repeats a failed backup every ten minutes. The program's own limits follow the size of the data; this one suffices for 8 GB. */
export function backupService(program: string): string {
  return `# Written by trivet.
[Unit]
Description=trivet: backs up etcd and the keys of the cluster
StartLimitIntervalSec=0

[Service]
Type=oneshot
${withoutProxies}
ExecStart=${program} timer
# Before systemd 244, a oneshot may have no Restart=.
ExecStopPost=-/bin/sh -c 'systemctl stop ${backupRetryName} 2> /dev/null; [ "$$SERVICE_RESULT" = success ] || systemd-run --quiet --collect --no-block --unit=${backupRetryName} --on-active=10min systemctl start --no-block %n'
TimeoutStartSec=5h
Slice=trivet.slice
Nice=19
IOSchedulingClass=idle
`;
}

export interface TimerInput {
  /** A divisor of 24. */
  readonly everyHours: number;
  /** Position of the host among `hosts`, from 0. */
  readonly index: number;
  readonly hosts: number;
}

/** A backup that was missed while the host was off is made after its boot. */
export function backupTimer({ everyHours, index, hosts }: TimerInput): string {
  const offset = Math.floor((index * everyHours * 60) / hosts);
  const two = (value: number) => String(value).padStart(2, '0');
  const hours = Array.from({ length: 24 / everyHours }, (_, turn) => two(turn * everyHours + Math.floor(offset / 60)));
  return `# Written by trivet.
[Unit]
Description=trivet: backs up etcd and the keys of the cluster

[Timer]
OnCalendar=*-*-* ${hours.join(',')}:${two(offset % 60)}:00 UTC
Persistent=true

[Install]
WantedBy=timers.target
`;
}
