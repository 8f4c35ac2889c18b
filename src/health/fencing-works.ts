/** Check: with spec.fencing, every node could be fenced; and why one that is silent is not. */

import { agentUnit, type Objections, runDirectory } from '../components/node-fencing/agent-files.ts';
import type { Check, Problem } from '../model/check.ts';
import { nodes } from '../model/cluster.ts';
import type { Fact } from '../model/fact.ts';
import { unlessUnreadable } from '../model/failure.ts';
import { parseJson } from '../model/json.ts';
import { runUnit } from './doctor/fixes.ts';

const warning = { severity: 'warning', check: 'fencing' } as const;

export const fencingWorks: Check = {
  name: warning.check,
  run: async ({ cluster, hosts, read }) => {
    const each = (cluster.fencing ? nodes(cluster) : [])
      .filter((host) => hosts.includes(host))
      .map(async (host): Promise<readonly Problem[]> => {
        const { state = 'active', objections = {} } = (await unlessUnreadable(read(host, agentState))) ?? {};
        if (state === 'active') return Object.entries(objections).map(([node, why]) => ({ ...warning, host: node, ...why }));
        const message = `it cannot be fenced: its agent is not running (${state})`;
        return [
          { ...warning, host: host.name, message, remedy: `trivet up starts it; journalctl -u ${agentUnit}`, fix: runUnit(agentUnit) },
        ];
      });
    // The first control-plane node acts first, and knows most.
    return [...Map.groupBy((await Promise.all(each)).flat(), ({ host }) => host).values()].flatMap((same) => same.slice(0, 1));
  },
};

const agentState: Fact<{ readonly state: string; readonly objections: Objections }> = {
  name: 'fencing-state',
  argv: ['sh', '-c', `systemctl is-active ${agentUnit}; cat ${runDirectory}/status.json`, 'fencing-state'],
  parse: ({ stdout }) => {
    const [state = '', text = ''] = stdout.split('\n');
    return { state, objections: Object(parseJson(text)) };
  },
};
