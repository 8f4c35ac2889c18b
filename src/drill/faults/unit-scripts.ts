/** Kills, suspends or restarts the processes of a systemd unit. */

import { shellFunctions } from '../../components/shell-program.ts';
import type { FaultScripts } from './fault.ts';
import type { ProcessMode } from './missing-process.ts';

export function unitScripts(unit: string, mode: ProcessMode, { mainOnly = false }: { readonly mainOnly?: boolean } = {}): FaultScripts {
  const available = `systemctl is-active --quiet ${unit} || { echo '${unit} does not run there'; exit 1; }\n`;
  const signal = (name: string) => `systemctl kill -s ${name}${mainOnly ? ' --kill-whom=main' : ''} ${unit}`;
  const [inject, first] = {
    killed: [`${signal('KILL')}\neffect\n`, ''],
    // The effect begins with the request, not with its completion.
    restarted: [`systemctl restart --no-block ${unit}\neffect\n`, ''],
    frozen: [`${signal('STOP')}\neffect\n`, `${signal('CONT')} 2> /dev/null || true\n`],
  }[mode];
  return {
    available,
    inject: inject ?? '',
    recover: `${first ?? ''}${startedAgain(unit)}`,
    gone: `systemctl is-active --quiet ${unit} || { echo '${unit} does not run'; exit 1; }\n${mode === 'frozen' ? noneStopped(unit, mainOnly) : ''}`,
  };
}

/** Gives systemd 10 s to restart the unit by itself, as without a drill. */
function startedAgain(unit: string): string {
  return `${shellFunctions('deadline.sh')}retry 10 0.2 systemctl is-active --quiet ${unit} && exit 0
systemctl reset-failed ${unit} 2> /dev/null
systemctl start ${unit}
`;
}

function noneStopped(unit: string, mainOnly: boolean): string {
  const pids = mainOnly
    ? `systemctl show -p MainPID --value ${unit}`
    : // Excludes units of the same name inside pods.
      `grep -lE '/${unit.replaceAll('.', '\\.')}$' /proc/[0-9]*/cgroup 2> /dev/null | while read -r f; do grep -q kubepods "$f" || { f=\${f#/proc/}; echo "\${f%/cgroup}"; }; done`;
  return `for p in $(${pids}); do
  if grep -q '^State:.T' "/proc/$p/status" 2> /dev/null; then echo "process $p of ${unit} is stopped"; exit 1; fi
done
`;
}
