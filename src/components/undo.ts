/** Commands that remove the kernel state of components, for `undo` of their steps. */

import type { UndoCommand } from '../model/step.ts';

/** Deletes an nftables table, such as `inet trivet-vrrp`. If nft is gone, its tables were deleted before it. */
export function undoTable(table: string): UndoCommand {
  return undoScript(`nft delete table ${table} 2> /dev/null`, tableLeft(table));
}

/** Prints the table if it exists, or if nft crashes and cannot tell. */
export function tableLeft(table: string): string {
  return `nft list table ${table} > /dev/null 2>&1 && echo 'nftables table ${table}' || [ $? -lt 128 ] || echo 'perhaps nftables table ${table}: nft crashes on rules of a newer nft; update it, or reboot'`;
}

/** `left` prints what is left. The exit status of `script` is ignored: only `left` decides. */
export function undoScript(script: string, left: string, removes: readonly string[] = []): UndoCommand {
  return {
    argv: ['sh', '-c', `${script}\ntrue`],
    gone: ['sh', '-c', `left=$(${left}\n)\n[ -z "$left" ] && exit\nprintf '%s\\n' "$left"\nexit 1`],
    ...(removes.length === 0 ? {} : { removes }),
  };
}

/**
 * Removes the VIP from any interface, and the file that keepalived writes at its start. The host's own address has the prefix length of its
 * subnet, so it does not match.
 */
export function undoVip(address: string): UndoCommand {
  const held = `ip -o address show to ${address}/32 2> /dev/null | grep -F ' ${address}/32 '`;
  return undoScript(`${held} | while read -r _ device _; do ip address delete ${address}/32 dev "$device"; done`, held, [
    '/etc/iproute2/rt_addrprotos.d/keepalived.conf',
  ]);
}

export function undoUser(user: string): UndoCommand {
  return undoScript(`userdel ${user}`, `if getent passwd ${user} > /dev/null; then echo 'user ${user}'; fi`);
}
