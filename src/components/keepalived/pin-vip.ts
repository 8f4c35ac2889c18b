/** Keeps the VIP on its holder while control-plane nodes join. */

import { masters, reachableHosts } from '../../model/cluster.ts';
import type { PlanInput } from '../../model/phase.ts';
import type { Step } from '../../model/step.ts';
import { byJoin } from '../kubeadm/kubernetes-state.ts';
import { undoScript } from '../undo.ts';
import { trackFile, watchUnit } from './keepalived.ts';

/**
 * Until there are three control-plane nodes, no other one could serve without the holder. But the watcher would give the VIP away when it
 * sees etcd change its members, and requests under way would hang. Returns the scheme's steps, with the watcher stopped while this host is
 * one of the first two and others are about to join. The same steps without the pin start it again, and so does a boot, or a timer if this
 * run ends early: without a watcher, the VIP would stay on a host whose apiserver is dead.
 */
export async function withPinnedVip({ cluster, host, read }: PlanInput, steps: readonly Step[]): Promise<readonly Step[]> {
  const control = masters(cluster);
  if (!control.includes(host) || !cluster.scheme.vipHosts(cluster).includes(host)) return steps;
  const { joined, joining } = await byJoin(reachableHosts(cluster, control), read);
  return joined.length < 3 && joining.length > 0 && joined.includes(host) ? steps.flatMap(pinned) : steps;
}

/** With a name by which reset recognises what trivet left running. It outlives the run that starts it. */
const timer = 'trivet-unpin-vip';
/** Longer than any join. */
const unpin = `systemctl stop ${timer}.timer 2> /dev/null; systemd-run --quiet --collect --unit=${timer} --on-active=20min systemctl start ${watchUnit}`;

function pinned(step: Step): readonly Step[] {
  if (step.action.kind !== 'service' || step.action.unit !== watchUnit || !step.action.enabled) return [step];
  const directory = trackFile.slice(0, trackFile.lastIndexOf('/'));
  const atBoot: Step = {
    // With the id and the undo of the watcher's own step.
    ...step,
    title: 'start the VIP watcher at boot',
    action: { kind: 'service', unit: watchUnit, enabled: true, active: undefined },
  };
  const pin: Step = {
    id: 'endpoint/pin-vip',
    host: step.host,
    title: 'keep the virtual IP here until the control-plane nodes have joined',
    action: {
      kind: 'command',
      argv: ['sh', '-c', `systemctl stop ${watchUnit} 2> /dev/null; mkdir -p ${directory} && echo 0 > ${trackFile} && { ${unpin}; }`],
      check: [
        'sh',
        '-c',
        `! systemctl -q is-active ${watchUnit} && systemctl -q is-active ${timer}.timer && test "$(cat ${trackFile})" = 0`,
      ],
      timeoutSeconds: 60,
      hint: `systemctl status ${watchUnit} ${timer}.timer`,
    },
    undo: undoScript(
      `systemctl stop ${timer}.timer ${timer}.service 2> /dev/null`,
      `if systemctl -q is-active ${timer}.timer; then echo 'unit ${timer}.timer'; fi`,
    ),
  };
  return [atBoot, pin];
}
