/** Creates kernel state in a real network namespace; `gone` must find it, and `argv` remove it. */

import { spawnSync } from 'node:child_process';
import { expect, test } from 'vitest';
import { quote } from '../model/quote.ts';
import type { UndoCommand } from '../model/step.ts';
import { undoPodNetwork } from './pod-network/pod-routes.ts';
import { undoCare } from './trivet-care/care-undo.ts';
import { undoTable, undoVip } from './undo.ts';

const unshare = ['--net', '--mount', '--propagation', 'private'];
// Needs root, nft and ip.
const canTry = spawnSync('unshare', [...unshare, 'sh', '-c', 'nft list tables && ip address']).status === 0;
const vip = '192.0.2.100';
const endpoint = { address: vip, port: 6443 };

const cases: readonly (readonly [what: string, undo: UndoCommand, make: string, left: readonly string[]])[] = [
  ['undoTable', undoTable('inet trivet-vrrp'), 'nft add table inet trivet-vrrp', ['nftables table inet trivet-vrrp']],
  ['undoVip', undoVip(vip), `ip address add ${vip}/32 dev eth0`, [`eth0 inet ${vip}/32`]],
  [
    'undoPodNetwork',
    undoPodNetwork,
    'ip link add cni0 type bridge; nft add table ip trivet-pods; ip route add 198.51.100.0/24 via 192.0.2.12 proto 201',
    ['198.51.100.0/24 via 192.0.2.12', 'nftables table ip trivet-pods', 'cni0: '],
  ],
  [
    'undoCare',
    undoCare(endpoint),
    `ip address add ${vip}/32 dev lo; nft add table ip trivet-care-192-0-2-100-6443; ip route add ${vip}/32 dev eth0 proto 116`,
    ['table ip trivet-care-192-0-2-100-6443', `${vip} dev eth0`, `lo inet ${vip}/32`],
  ],
];

test.skipIf(!canTry).each(cases)('%s finds what is left, removes it, and leaves others’ alone', (_, undo, make, left) => {
  const others = 'nft list tables; ip -o address show dev eth0; ip route';
  const script = `
ip link set lo up; ip link add eth0 type veth peer name other; ip link set eth0 up; ip address add 192.0.2.11/24 dev eth0
nft add table ip trivet-care-203-0-113-7-443; nft add table inet mine; ip route add 203.0.113.0/24 via 192.0.2.12
before=$(${others})
${quote(undo.gone)} || echo 'not gone before it was made'
${make}
${quote(undo.gone)} && echo 'not found'
for round in 1 2; do ${quote(undo.argv)} > /dev/null 2>&1 || echo failed; done
${quote(undo.gone)} || echo 'still there'
[ "$before" = "$(${others})" ] || { echo "changed: $before"; ${others}; }
`;
  const { stdout } = spawnSync('unshare', [...unshare, 'sh', '-c', script], { encoding: 'utf8' });
  const lines = stdout.trim().split('\n');
  expect(lines).toHaveLength(left.length);
  for (const [index, text] of left.entries()) expect(lines[index]?.replaceAll(/ +/g, ' ')).toContain(text);
});

test.each([
  ['lists the table', 0, 1],
  ['does not find it', 1, 0],
  ['is not installed', 127, 0],
  ['crashes', 139, 1],
])('undoTable: nft %s', (_, code, left) => {
  expect(spawnSync('sh', ['-c', `nft() { return ${code}; }\n${undoTable('ip x').gone[2]}`]).status).toBe(left);
});
