/** Services that do not run, with their last words and the remedy for those. */

import type { Problem } from '../model/check.ts';
import type { Host } from '../model/host.ts';
import { runUnit, setAside } from './doctor/fixes.ts';
import type { HostHealth } from './host-health.ts';

/** The kubelet needs containerd, and the node both. */
export function nodeServiceProblems(host: Host, health: HostHealth, hasContainerd: boolean): readonly Problem[] {
  const isNotReady = (other: Problem) => other.host === host.name && other.check === 'nodes' && other.message.includes('NotReady');
  const needsRuntime = (other: Problem) => other.host === host.name && /^kubelet is not running.*containerd\.sock/.test(other.message);
  const containerd = hasContainerd ? stopped(host, 'containerd', health.containerd, health.containerdError) : [];
  return [
    ...stopped(host, 'kubelet', health.kubelet, health.kubeletError).map((one) => ({ ...one, explains: isNotReady })),
    ...containerd.map((one) => ({ ...one, explains: (other: Problem) => isNotReady(other) || needsRuntime(other) })),
  ];
}

export function stopped(host: Host, unit: string, state: string, reason?: string): readonly Problem[] {
  if (state === 'active') return [];
  const message = `${unit} is not running (${state || 'no such unit'})${reason === undefined ? '' : `: ${reason}`}`;
  const remedy = `on that host: systemctl status ${unit}; journalctl -u ${unit}`;
  const fix = state === '' ? {} : { fix: runUnit(`${unit}.service`) };
  return [{ severity: 'error', check: 'services', host: host.name, message, remedy, ...fix, ...cure(host, unit, reason ?? '') }];
}

function cure({ name, adopted }: Host, unit: string, reason: string): Partial<Problem> {
  const [, checkpoint] = /checkpoint file \W*(\/[\w/.-]+_manager_state)/.exec(reason) ?? [];
  if (checkpoint !== undefined && /corrupt|JSON|invalid character/.test(reason))
    return { remedy: 'trivet doctor --fix sets that file aside', fix: setAside(checkpoint) };
  const [, port] = /:(\d+): bind: address already in use/.exec(reason) ?? [];
  if (port !== undefined) return { remedy: `on that host, stop the program that has its port: ss -ltnp sport = ${port}` };
  if (adopted) return {};
  if (unit === 'containerd' && /^panic: |meta\.db|invalid database|failed to recover state/.test(reason))
    return { remedy: `its data are damaged; clean the host, and let it join again: trivet replace ${name}` };
  return /config\.toml|unmarshal TOML|unknown service runtime/.test(reason)
    ? { remedy: "trivet up restores containerd's configuration" }
    : {};
}
