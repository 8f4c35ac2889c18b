/** The files that `trivet up`, `trivet status` and the fencing agent share. */

import { masters, workers } from '../../model/cluster.ts';
import type { ClusterSpec, Fencing } from '../../model/cluster-spec.ts';
import type { Host } from '../../model/host.ts';

export const agentUnit = 'trivet-fencing.service';
export const agentDirectory = '/etc/trivet/fencing';
export const runDirectory = '/run/trivet-fencing';
/** UDP. */
export const agentPort = 7947;

export interface AgentSettings {
  readonly node: string;
  /** Absent: the control-plane nodes run power-off in agentDirectory. */
  readonly watchdog?: string;
  readonly masters: readonly string[];
  /** The nodes that this one reports to. */
  readonly witnesses: readonly string[];
  /** By name. A control-plane node has those of all nodes. */
  readonly addresses: Readonly<Record<string, string>>;
}

/** status.json in runDirectory: by the name of a node, why it is not fenced, or could not be. */
export type Objections = Readonly<Record<string, Objection>>;
export type Objection = Readonly<Record<'message' | 'remedy', string>>;

/** Two workers are witnesses too, so that a node is not alone when the whole control plane is down. */
export function agentSettings(cluster: ClusterSpec, fencing: Fencing, host: Host): AgentSettings {
  const [control, others] = [masters(cluster), workers(cluster)];
  const after = others.indexOf(host) + 1;
  const neighbours = [...others.slice(after), ...others.slice(0, after)].slice(0, 2);
  const witnesses = [...control, ...neighbours].filter((one) => one !== host);
  const known = [host, ...witnesses, ...(control.includes(host) ? others : [])];
  return {
    node: host.name,
    ...('watchdog' in fencing && fencing),
    masters: control.map(({ name }) => name),
    witnesses: witnesses.map(({ name }) => name),
    addresses: Object.fromEntries(known.map(({ name, internalAddress }) => [name, internalAddress])),
  };
}
