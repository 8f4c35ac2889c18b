/** Removes the kernel state of trivet care, which outlives the daemon. */

import type { UndoCommand } from '../../model/step.ts';
import { tableLeft, undoScript } from '../undo.ts';
import { careConfigPath, careProgram } from './care-config.ts';

/** Runs the daemon's own cleanup, then removes what is left, in case the program is gone. Its routes have protocol 116. */
export function undoCare({ address, port }: { readonly address: string; readonly port: number }): UndoCommand {
  // The name that the daemon uses. Another trivet care may run on this host for another virtual server.
  const table = `trivet-care-${address.replaceAll('.', '-')}-${port}`;
  const stop = `
if [ -e ${careConfigPath} ] && [ -x ${careProgram} ]; then ${careProgram} care --config ${careConfigPath} --clean; fi
nft list tables 2> /dev/null | while read -r _ f t; do if [ "$t" = ${table} ]; then nft delete table "$f" "$t"; fi; done
ipvsadm -D -t ${address}:${port} 2> /dev/null
ip route flush ${address}/32 proto 116 2> /dev/null
ip address delete ${address}/32 dev lo 2> /dev/null`;
  const left = `
${tableLeft(`ip ${table}`)}
${tableLeft(`ip6 ${table}`)}
ipvsadm -Ln 2> /dev/null | grep -F ' ${address}:${port} '
ip route show ${address}/32 proto 116 2> /dev/null
ip -o address show dev lo to ${address}/32 2> /dev/null`;
  return undoScript(stop, left, ['/run/trivet-care', '/var/lib/trivet-care']);
}
