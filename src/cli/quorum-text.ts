/** Shows how a change of etcd's members changes the quorum, and warns of an even number. */

import type { MembershipChange } from '../model/membership.ts';
import type { Quorum } from '../model/quorum.ts';
import { evenArithmetic } from '../spec/even-arithmetic.ts';

const rows: readonly (readonly [string, (quorum: Quorum) => number])[] = [
  ['voting members', ({ voters }) => voters],
  ['healthy', ({ healthy }) => healthy],
  ['quorum', ({ quorum }) => quorum],
  ['failures tolerated', ({ tolerated }) => tolerated],
];

export function quorumText({ before, during, after }: MembershipChange): string {
  const line = (label: string, cells: readonly (string | number)[]) =>
    `${label.padEnd(20)}${cells.map((cell) => String(cell).padStart(8)).join('')}\n`;
  const table = rows.map(([label, cell]) => line(`  ${label}`, [before, during, after].map(cell))).join('');
  const even = after.voters % 2 === 0 ? `warning: ${evenArithmetic(after.voters, 'etcd members')}; join another one soon\n` : '';
  const alone = after.voters === 1 && before.voters > 1 ? 'warning: with one etcd member the cluster is no longer highly available\n' : '';
  return `\n${line('etcd', ['before', 'during', 'after'])}${table}${even}${alone}\n`;
}
