/** The drills that names or groups stand for. */

import { Failure } from '../../model/failure.ts';
import type { Drill } from './drill.ts';
import { drills as allDrills, drillNamed } from './drills.ts';

export type Wanted =
  | { readonly kind: 'named'; readonly names: readonly string[] }
  /** No groups: all. */
  | { readonly kind: 'suite'; readonly groups: readonly string[] };

export function wantedDrills(wanted: Wanted): readonly Drill[] {
  if (wanted.kind === 'named') return wanted.names.map(named);
  const groups = new Set<string>(allDrills.map(({ group }) => group));
  const unknown = wanted.groups.filter((group) => !groups.has(group));
  if (unknown.length > 0)
    throw new Failure('USAGE', `--only ${unknown.join(', ')}: unknown group`, { remedy: `groups are ${[...groups].join(', ')}` });
  // Only on request: loads slow the user's own pods down, and a repair replaces a member of etcd.
  return allDrills.filter(({ group }) =>
    wanted.groups.length === 0 ? group !== 'load' && group !== 'repair' : wanted.groups.includes(group),
  );
}

function named(name: string): Drill {
  const drill = drillNamed(name);
  if (drill !== undefined) return drill;
  const near = allDrills.filter((one) => one.name.includes(name) || name.includes(one.name)).map((one) => one.name);
  throw new Failure('USAGE', `unknown drill ${name}`, {
    remedy: `${near.length === 0 ? '' : `${near.slice(0, 5).join(', ')}? `}trivet drill list shows all`,
  });
}
