/** Kills, suspends or restarts the process of a static pod. */

import { shellFunctions } from '../../components/shell-program.ts';
import type { FaultScripts } from './fault.ts';
import type { ProcessMode } from './missing-process.ts';

/** `program`: such as kube-controller-manager. */
export function staticPodScripts(program: string, mode: ProcessMode): FaultScripts {
  const find = `${shellFunctions('processes.sh')}pids() { processes ${program}; }\n`;
  const present = `[ -n "$(pids)" ] || { echo 'no ${program} of a static pod runs there'; exit 1; }\n`;
  const signal = (name: string) => `${find}found=$(pids)
[ -n "$found" ] || { echo 'no ${program} of a static pod runs there'; exit 1; }
kill -s ${name} $found
effect
`;
  const noneStopped = `for p in $(pids); do
  if grep -q '^State:.T' "/proc/$p/status" 2> /dev/null; then echo "process $p (${program}) is stopped"; exit 1; fi
done
`;
  return {
    available: `${find}${present}`,
    inject: signal({ killed: 'KILL', frozen: 'STOP', restarted: 'TERM' }[mode]),
    // The liveness probe may have killed the suspended process; the kubelet then starts another one.
    recover: mode === 'frozen' ? `${find}for p in $(pids); do kill -s CONT "$p" 2> /dev/null; done\ntrue\n` : '',
    gone: `${find}${present}${mode === 'frozen' ? noneStopped : ''}`,
  };
}
