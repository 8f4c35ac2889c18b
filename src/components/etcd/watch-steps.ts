/** The watcher of the connections to etcd members on other hosts. */

import type { Host } from '../../model/host.ts';
import type { Step } from '../../model/step.ts';
import { etcdWatch, etcdWatchProgram, etcdWatchUnit, etcdWatchUnitName } from './etcd-watch.ts';
import { watcherSteps } from './watcher-steps.ts';

/** Seconds between two checks. Apiservers must not wait; members have their election timeout anyway. */
const everySeconds = { client: 0.3, member: 1 };

/** None without a member on another host. */
export function watchSteps(host: Host, members: readonly Host[], as: keyof typeof everySeconds): readonly Step[] {
  const others = members.filter((member) => member !== host).map(({ internalAddress }) => internalAddress);
  if (others.length === 0) return [];
  return watcherSteps(host, {
    id: 'etcd-access/watch',
    title: 'watch the connections to etcd',
    program: etcdWatchProgram,
    script: etcdWatch({ members: others, everySeconds: everySeconds[as] }),
    unitName: etcdWatchUnitName,
    unit: etcdWatchUnit(),
  });
}
