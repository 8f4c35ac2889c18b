/** Arms the undo of a fault on its host before the fault is injected: a systemd timer, which needs no operator and survives a reboot. */

import type { Connection } from '../../model/connection.ts';
import { Failure } from '../../model/failure.ts';
import type { FaultScripts } from './fault.ts';
import { drillDirectory, drillsDirectory, prelude, recoveredFile } from './shell-parts.ts';

export interface ArmInput {
  readonly id: string;
  /** Name of the fault. */
  readonly fault: string;
  readonly scripts: FaultScripts;
  readonly limitSeconds: number;
}

/** Name of the systemd units, without suffix. */
export function undoUnit(id: string): string {
  return `trivet-drill-undo-${id}`;
}

/** Returns when the timer is running. Throws DRILL_FAULT if it does not start, or if a fault of another drill is still on the host. */
export async function armUndo(connection: Connection, input: ArmInput, signal: AbortSignal): Promise<void> {
  const { id, fault, scripts, limitSeconds } = input;
  const files = {
    [`${drillDirectory(id)}/heal`]: `${prelude(id)}${scripts.recover}`,
    [`${drillDirectory(id)}/gone`]: `${prelude(id)}${scripts.gone}`,
    [`${drillDirectory(id)}/fault`]: `${fault}\n`,
    [`/etc/systemd/system/${undoUnit(id)}.service`]: service(id, fault),
    [`/etc/systemd/system/${undoUnit(id)}.timer`]: timer(id, limitSeconds),
    // Written last: its existence marks the fault as active.
    [`${drillDirectory(id)}/undo`]: undoScript(id),
  };
  const argv = ['sh', '-c', armScript(id, limitSeconds), 'arm', ...Object.entries(files).flat()];
  const result = await connection.run(argv, { timeoutSeconds: 60, signal });
  if (result.code === 0) return;
  const { host } = connection;
  if (result.code === anotherDrill) {
    const other = result.stdout.trim();
    throw new Failure('DRILL_FAULT', `${fault} was not injected on ${host.name}: the fault of drill ${other} is still active`, {
      host: host.name,
      remedy: `on ${host.name}, undo it: sh ${drillDirectory(other)}/undo`,
    });
  }
  throw new Failure('DRILL_FAULT', `${fault} was not injected on ${host.name}: the host could not arm its own undo`, {
    host: host.name,
    findings: (result.stderr || result.stdout).trim().split('\n').slice(-3),
    remedy: `on ${host.name}: systemctl status ${undoUnit(id)}.timer`,
  });
}

const anotherDrill = 3;

/** Instead of systemctl enable, whose reload of all units takes a busy host many seconds. systemd finds a new unit without one. */
const wants = '/etc/systemd/system/timers.target.wants';

/** Its arguments are pairs of path and content. Running it again restarts the timer. */
function armScript(id: string, limitSeconds: number): string {
  return `set -e
umask 077
for d in ${drillsDirectory}/*; do
  [ ! -e "$d/undo" ] || [ "\${d##*/}" = ${id} ] || { echo "\${d##*/}"; exit ${anotherDrill}; }
done
mkdir -p ${drillDirectory(id)}
rm -f ${recoveredFile(id)}
while [ $# -gt 1 ]; do
  printf %s "$2" > "$1.new"
  sync "$1.new"
  mv -f "$1.new" "$1"
  shift 2
done
read -r up _ < /proc/uptime
echo "$(cat /proc/sys/kernel/random/boot_id) $((\${up%.*} + ${limitSeconds}))" > ${drillDirectory(id)}/due
[ ! -L ${wants}/${undoUnit(id)}.timer ] || systemctl daemon-reload
mkdir -p -m 755 ${wants}
ln -sf /etc/systemd/system/${undoUnit(id)}.timer ${wants}/
systemctl restart ${undoUnit(id)}.timer
systemctl is-active --quiet ${undoUnit(id)}.timer
`;
}

function timer(id: string, limitSeconds: number): string {
  return `# Written by trivet drill.
[Unit]
Description=trivet: undoes drill ${id} even without its operator

[Timer]
# Restarted after a reboot.
OnActiveSec=${limitSeconds}s
# Until an undo succeeds, which stops this timer.
OnUnitInactiveSec=3s
AccuracySec=100ms

[Install]
WantedBy=timers.target
`;
}

function service(id: string, fault: string): string {
  return `# Written by trivet drill.
[Unit]
Description=trivet: undoes ${fault} of drill ${id}
ConditionPathExists=${drillDirectory(id)}/undo
StartLimitIntervalSec=0

[Service]
Type=oneshot
ExecStart=/bin/sh ${drillDirectory(id)}/undo timer
TimeoutStartSec=90s
`;
}

/** Undoes the fault, verifies that, and removes itself. Exits with 1 and keeps itself while part of the fault is left. Holds a lock. */
function undoScript(id: string): string {
  const directory = drillDirectory(id);
  const unit = undoUnit(id);
  return `# Undoes a fault of trivet drill: sh ${directory}/undo
exec 9>> ${directory}/lock || exit 0
flock -w 60 9 || { echo 'another process is undoing it'; exit 1; }
[ -e ${directory}/undo ] || exit 0
sh ${directory}/heal 9>&-
healed=$(date +%s%N)
sh ${directory}/gone 9>&- || exit 1
echo "healed $healed" > ${recoveredFile(id)}
systemctl stop ${unit}.timer
# Not itself.
[ "\${1:-}" = timer ] || systemctl stop ${unit}.service 2> /dev/null
systemctl reset-failed ${unit}.service 2> /dev/null
rm -f ${wants}/${unit}.timer /etc/systemd/system/${unit}.timer /etc/systemd/system/${unit}.service
rm -rf ${directory}
rmdir ${drillsDirectory} 2> /dev/null
# systemd forgets the units by itself, unless it has read the link meanwhile.
if systemctl show -p Wants timers.target | grep -qF ${unit}.timer; then systemctl daemon-reload; fi
exit 0
`;
}
