/** A fault is one value: how it is injected and undone on a host, and which hosts it applies to. faults.ts lists them. */

import type { Repair } from '../../components/repair/repair-record.ts';
import type { Cluster } from '../../model/cluster.ts';
import type { Connect } from '../../model/connection.ts';
import type { Host } from '../../model/host.ts';
import type { SurvivableFault } from '../../model/scheme.ts';
import type { Choice, DrillGroup, DrillView } from '../drills/view.ts';

export interface Fault {
  /** Also the name of its drill. Never changes, as recordings contain it. */
  readonly name: string;
  readonly group: DrillGroup;
  /** For `drill list`: imperative, lower case. */
  readonly summary: string;
  /** The claim in a scheme's `survives` that it tests. */
  readonly refutes?: SurvivableFault;
  /** Default duration; 0: it recovers by itself. */
  readonly holdSeconds: number;
  /** Chooses the victim, unless the user names one. */
  readonly choose: (view: DrillView) => Choice;
  /** Returns why the fault does not apply to this host, judged by the cluster file. Absent: it applies to every host. */
  readonly unfit?: (host: Host, cluster: Cluster) => string | undefined;
  readonly effects: readonly Effect[];
  /** What a lab does to the host instead, by its power switch. */
  readonly inLab?: Power;
  /** Without a power switch, the operator cannot reach the host either: it undoes the fault by itself, on time. */
  readonly cutsOffOperator?: true;
  /** Scripts to run on the host otherwise. */
  readonly scripts: (host: Host, cluster: Cluster) => FaultScripts;
}

/** Consequences of a fault for budgets, verdicts and other hosts. */
export type Effect =
  /** The host's etcd member is unavailable for a while. */
  | 'member-lost'
  /** The host's apiserver stops answering at once, not after a graceful shutdown. */
  | 'apiserver-lost'
  /** The victim is an etcd member, so clients wait for an election. */
  | 'election'
  /** VRRP cannot send or receive: the host keeps the VIP while another host takes it over. */
  | 'vrrp-cut'
  /** The host receives nothing but still sends VRRP adverts, so no other host takes over until it gives up the VIP. */
  | 'deaf'
  /** The victim accepts connections but does not answer, which only timeouts detect. */
  | 'frozen'
  /** The victim is the load balancer in front of the apiservers. */
  | 'balancer'
  /** The hosts are only busy: no write may fail, and nothing may restart or move. */
  | 'load'
  /** The host must repair it by itself, within the duration. */
  | 'repair'
  /** Clients are served slowly, which does not count as a failure. */
  | 'slow'
  /** The host's API server and etcd reconnect in a busy loop. */
  | 'spins';

/** Shell scripts (sh), run as root on the host. All are idempotent. */
export interface FaultScripts {
  /** Exits with 0 if the fault can be injected; otherwise prints the reason and exits with 1. Changes nothing. */
  readonly available: string;
  readonly inject: string;
  /** Prints the record of the host's own repair, as JSON. */
  readonly repaired?: string;
  /** Empty: it recovers by itself. */
  readonly recover: string;
  /** Exits with 0 if nothing of the fault is left on the host. */
  readonly gone: string;
}

export type Power = 'off' | 'frozen';

/**
 * A lab's power switches. `act` first starts a separate process, which undoes the change after `limitSeconds` even if this process dies.
 * `undo()` undoes it earlier, and waits until the host answers SSH again.
 */
export interface LabPower {
  readonly act: (
    power: Power,
    machine: string,
    options: { readonly limitSeconds: number; readonly signal: AbortSignal },
  ) => Promise<{ readonly actedAtMs: number; readonly undo: (signal?: AbortSignal) => Promise<void> }>;
  /**
   * Lowers or restores the CPU priority of a host. A control-plane node that is isolated or boots uses most of a core, which would slow down
   * the other hosts of a lab, as they share the processors. Needs no undo.
   */
  readonly aside?: (machine: string, aside: boolean) => Promise<void>;
  /** Returns one sentence for each fault of an earlier drill that is not undone yet. */
  readonly left?: () => Promise<readonly string[]>;
}

export interface InjectInput {
  readonly fault: Fault;
  readonly victim: Host;
  readonly view: DrillView;
  readonly connect: Connect;
  /** undefined on a real cluster. */
  readonly power: LabPower | undefined;
  /** Letters, digits and dashes. Part of the name of the unit that undoes the fault. */
  readonly id: string;
  /** The host undoes the fault after this time, with or without the operator. */
  readonly limitSeconds: number;
  readonly signal: AbortSignal;
}

export interface Injected {
  /** When the effect began, in milliseconds of this process's monotonic clock (probes/monotonic.ts). */
  readonly atMs: number;
  /** undefined: the host has not begun a repair, or does not answer. */
  readonly repair?: () => Promise<Pick<Repair, 'state' | 'detail'> | undefined>;
  /** Undoes the fault, disarms the host's own undo and verifies that nothing is left. Throws DRILL_HEAL with what is left, and how to undo it by hand. */
  readonly recover: () => Promise<{ readonly atMs: number }>;
}
