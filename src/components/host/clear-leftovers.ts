/** Phase: a host that has lost its receipt loses trivet's files and units too, so that they are recorded when it joins again. */

import type { Phase } from '../../model/phase.ts';
import { shellProgram, verbCommand } from '../shell-program.ts';

export const clearLeftovers: Phase = {
  name: 'clear-leftovers',
  summary: 'remove files that reinstalled hosts still have',
  usualSeconds: 1,
  hosts: ({ leaving = [] }) => leaving.filter(({ state }) => state === 'reinstalled').map(({ host }) => host),
  adopted: true,
  plan: async ({ host }) => {
    const program = shellProgram('components/host/clear-leftovers.sh', {});
    return [
      {
        id: 'clear-leftovers/clear',
        host: host.name,
        title: 'remove trivet’s former files and units',
        action: verbCommand(program, 'clear', { timeoutSeconds: 120, hint: 'systemctl list-units "trivet-*"' }),
      },
    ];
  },
};
