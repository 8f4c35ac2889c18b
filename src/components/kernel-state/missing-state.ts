/** What another program removed from a host's kernel, as kernel-state reports it. */

import type { Problem } from '../../model/check.ts';
import { clusterNamePath } from '../../model/receipt.ts';
import { listed } from '../../model/text.ts';
import { kernelStateProgram, kernelStateUnit } from './kernel-state.ts';

export interface MissingState {
  /** active, failed and so on; `absent` on a host that an older trivet built, `by-hand` on one that trivet did not. */
  readonly unit: string;
  /** `pod-network:table ip trivet-pods`; empty when all is there. */
  readonly missing: readonly string[];
}

/** For a shell in which `$state` is that of the unit, from systemctl is-active; missingState() reads the output. */
export const missingStateCommand = `if [ -x ${kernelStateProgram} ]; then echo "$state"; ${kernelStateProgram} check; elif [ -e ${clusterNamePath} ]; then echo absent; else echo by-hand; fi`;

export function missingState(stdout: string): MissingState {
  const [unit = '', ...missing] = stdout.split('\n').filter((line) => line !== '');
  return { unit, missing };
}

export function missingStateProblems(host: string, { unit, missing }: MissingState): readonly Problem[] {
  if (unit === 'by-hand') return [];
  const problem = (severity: Problem['severity'], message: string, remedy: string): Problem => ({
    severity,
    check: 'kernel-state',
    host,
    message,
    remedy,
  });
  // Two components may need the same sysctl.
  const names = [...new Set(missing.map((line) => line.slice(line.indexOf(':') + 1).replace(/^check (.*?) -- .*/, '$1')))];
  const inKernel = missing.every((line) => !line.includes(':check ')) ? ' in the kernel' : '';
  const of = [...new Set(missing.map((line) => line.slice(0, line.indexOf(':'))))].join(', ');
  return [
    ...(missing.length === 0
      ? []
      : [
          problem(
            'error',
            `missing${inKernel}: ${listed(names, 4)} (${of})`,
            `another program removed it, or the component is starting: it returns within 20 s; if not: journalctl -u ${kernelStateUnit}`,
          ),
        ]),
    ...(unit === 'absent'
      ? [problem('warning', 'nothing restores routes and firewall tables that other programs remove', 'trivet up installs it')]
      : unit === 'active'
        ? []
        : [problem('error', `${kernelStateUnit} is not running (${unit || 'unknown'})`, 'trivet up starts it')]),
  ];
}
