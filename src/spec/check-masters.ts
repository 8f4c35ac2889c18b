/** The number of control-plane nodes. With stacked etcd each has a member, so it should be odd. */

import type { Draft } from './draft.ts';
import { oddCount } from './even-arithmetic.ts';
import type { Meaning } from './finding.ts';

export function masterFindings(draft: Draft, allowEven: boolean): Meaning {
  const nothing = { findings: [], warnings: [] };
  if (!draft.rolesAreKnown) return nothing;
  const masters = draft.hosts.filter((host) => host.isMaster);
  const count = masters.length;
  const stacked = draft.etcd?.topology !== 'external';
  if (count === 0) {
    const expected = stacked ? '1 or 3 control-plane nodes; 3 tolerate the loss of one' : 'control-plane nodes; 2 tolerate the loss of one';
    return { ...nothing, findings: [{ path: ['spec', 'hosts'], at: 'key', message: 'no host has the role master', expected }] };
  }
  // With external etcd the control-plane nodes have no votes: any number works.
  if (!stacked) return nothing;
  return oddCount(count, 'control-plane nodes', { path: masters.at(-1)?.path ?? ['spec', 'hosts'], code: 'EVEN_MASTERS' }, allowEven);
}
