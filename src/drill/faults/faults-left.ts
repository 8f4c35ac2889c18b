/** Finds active faults of other drills, which are still running or were killed. */

import type { Connect } from '../../model/connection.ts';
import type { Host } from '../../model/host.ts';
import { undoUnit } from './arm-undo.ts';
import { drillTable } from './network-rules.ts';
import { undoByHand } from './recover.ts';
import { drillsDirectory } from './shell-parts.ts';

/** Returns one sentence for each fault, with the remaining time and how to undo it now. Skips unreachable hosts. */
export async function faultsLeftOn(connect: Connect, hosts: readonly Host[]): Promise<readonly string[]> {
  const found = await Promise.all(
    hosts.map(async (host) => {
      try {
        const connection = await connect(host);
        const { stdout } = await connection.run(['sh', '-c', script], { timeoutSeconds: 20 });
        return parseFaults(stdout, host);
      } catch {
        return [];
      }
    }),
  );
  return found.flat();
}

/** Prints a line for each fault: the drill's id, the fault, and the seconds until the host undoes it, or ? if its timer is not running. */
const script = `read -r up _ < /proc/uptime
boot=$(cat /proc/sys/kernel/random/boot_id)
for d in ${drillsDirectory}/*; do
  [ -e "$d/undo" ] || continue
  id=\${d##*/}
  left='?'
  if systemctl is-active --quiet "${undoUnit('$id')}.timer"; then
    then=; due=
    read -r then due < "$d/due"
    [ "$then" = "$boot" ] && left=$((due - \${up%.*}))
  fi
  echo "fault $id $(cat "$d/fault") $left"
done
if [ ! -d ${drillsDirectory} ] && command -v nft > /dev/null; then
  if nft list table inet ${drillTable} > /dev/null 2>&1; then echo table; elif [ $? -gt 128 ]; then echo crash; fi
fi
true
`;

export function parseFaults(stdout: string, host: Host): readonly string[] {
  return stdout.split('\n').flatMap((line) => {
    const [word, id = '', fault = '', left = ''] = line.trim().split(' ');
    if (word === 'table')
      return [
        `${host.name} has the nftables table inet ${drillTable}, which belongs to no drill; delete it: nft delete table inet ${drillTable}`,
      ];
    if (word === 'crash') return [`nft crashes on ${host.name}, so a fault could be neither seen nor undone there; update nftables`];
    if (word !== 'fault') return [];
    const when = /^-?\d+$/.test(left)
      ? `${host.name} undoes it by itself in ${Math.max(0, Number(left))} s`
      : `it is unknown when ${host.name} undoes it`;
    return [`${fault} of drill ${id} is on ${host.name}: ${when}; to undo it now: ${undoByHand(host, id)}`];
  });
}
