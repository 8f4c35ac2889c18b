/** Why the built-in pod network gives a pod no address, and the fix for addresses that no pod has any more. */

import type { Problem } from '../../model/check.ts';
import type { ReadFact } from '../../model/fact.ts';
import type { Host } from '../../model/host.ts';
import { cannotStart } from './pod-start.ts';

/** A pod that starts has its file before containerd lists it. After a power cut, files may be empty. */
const leaked = `pods=$(crictl pods -q) || exit
find /var/lib/cni/networks/trivet -name '[0-9]*' -mmin +2 -print0 | xargs -0r grep -LF -e "$pods"`;

export async function refusalProblem(host: Host, refusal: string, read: ReadFact): Promise<Problem> {
  const problem = (why: string, remedy: string) => ({ ...cannotStart(host.name, why, remedy), check: 'pod-traffic' });
  if (!refusal.includes('no IP addresses available'))
    return problem(refusal, `run trivet up to restore the plugins; if the bridge cni0 is wrong: trivet reboot ${host.name}`);
  const count = await read(host, {
    name: 'leaked-addresses',
    argv: ['sh', '-c', leaked, 'leaked-addresses'],
    parse: ({ stdout, stderr }) => (stderr === '' ? stdout.split('\n').length - 1 : undefined),
  });
  if (count === undefined)
    return problem('it has no free pod address', 'on that host, compare crictl pods with /var/lib/cni/networks/trivet');
  if (count === 0) return { ...problem('all of its pod addresses are in use', 'add a node: trivet join'), severity: 'warning' };
  const [argv, check] = [
    ['sh', '-c', `${leaked} | xargs -r rm`, 'free-addresses'],
    ['sh', '-c', `! { ${leaked}; } | grep -q .`, 'free-addresses'],
  ];
  return {
    ...problem(`${count} of its addresses are reserved for pods that no longer exist`, 'trivet doctor --fix frees them'),
    fix: { id: 'fix/free-addresses', title: `free ${count} addresses`, action: { kind: 'command', argv, check, timeoutSeconds: 60 } },
  };
}
