/** What an operation decides before it changes a cluster, and what it needs for that. */

import type { Tunnel } from '../connection/open-connections.ts';
import type { Clock } from '../engine/clock.ts';
import type { Bundle, BundleTrust } from '../model/bundle.ts';
import type { Change, Effects, FieldChange } from '../model/change.ts';
import type { Cluster, ControlPlaneFile, FindExecutable } from '../model/cluster.ts';
import type { ClusterSpec } from '../model/cluster-spec.ts';
import type { Connect } from '../model/connection.ts';
import type { Emit } from '../model/event.ts';
import type { ReadFact } from '../model/fact.ts';
import type { Failure } from '../model/failure.ts';
import type { Host } from '../model/host.ts';
import type { Operation, RunWatch } from '../model/operation.ts';

/** A cluster as its file describes it, and the connections to its hosts. */
export interface Site {
  readonly cluster: Cluster;
  readonly connect: Connect;
  /** Opens a TCP connection from a host. */
  readonly tunnel: Tunnel;
  /** Returns a reader that has no facts yet. */
  readonly reader: () => ReadFact;
  readonly emit: Emit;
  readonly signal: AbortSignal;
  /** Ends the run, as Ctrl-C does. */
  readonly abort: (why: Failure) => void;
  readonly clock: Clock;
  readonly files: LocalFiles;
  /** True for the second decision, under the lock, after the operator has agreed to `agreedState`. */
  readonly agreed?: true;
  /** This command holds the lock. */
  readonly locked?: true;
}

/** The files on the operator's computer that only some decisions need. */
export interface LocalFiles {
  /** The cluster file with its bundle, which `Site.cluster` lacks unless the command always needs it. */
  readonly spec: () => Promise<ClusterSpec>;
  /** Opens the bundle, and reads all files that steps need. */
  readonly bind: (spec: ClusterSpec) => Promise<Cluster>;
  /** Returns the path of a bundle with this version: `current`, or one beside it or in the cache. Throws if there is none. */
  readonly findBundle: (version: string, current: string | undefined) => Promise<string>;
  readonly openBundle: (path: string, version: string, trust: BundleTrust | undefined) => Promise<Bundle>;
  readonly careExecutable: () => Promise<FindExecutable | undefined>;
  readonly controlPlaneFiles: (spec: ClusterSpec) => Promise<readonly ControlPlaneFile[]>;
}

/** What an operation wants to do. The guard turns it into a Decision, or refuses it. */
export interface Proposal<Outcome, Next = Outcome> {
  /** undefined: no host has to change. */
  readonly operation: Operation | undefined;
  /** With `skipped` set to the hosts that this run does not change. */
  readonly cluster: Cluster;
  /** What the command needs for its question and its report. */
  readonly outcome: Outcome;
  /** Traces of clusters on the hosts, from tracesOf(). Compared again under the lock. Absent: not compared. */
  readonly traces?: string;
  /** Plans all stages at once first, because there may be nothing to change. */
  readonly ahead?: boolean;
  /** The control-plane nodes of which a majority is locked. Default: all in the cluster file. Empty: no lock. */
  readonly lockOn?: readonly Host[];
  /** Started before the operation, and released after it. */
  readonly watch?: (site: Site) => Promise<RunWatch>;
  /** Hosts lose their locks on purpose. */
  readonly reboots?: true;
  /**
   * The state of the cluster that the operator agrees to change. Decides again under the lock, and refuses if it differs: another operator may
   * have repaired the cluster while this one was asked.
   */
  readonly agreedState?: string;
  /** What the run does beside the effects of its steps. Absent: they do not tell all that restarts. */
  readonly effects?: Effects;
  /** Names of the hosts that it sets up, where nothing is in use yet. */
  readonly setsUp?: readonly string[];
  /** Changes by hand that the run leaves as they are. */
  readonly edits?: readonly Change[];
  /** Decides the run that follows this one, under the same lock. undefined: nothing is left to do. */
  readonly next?: ((site: Site) => Promise<Decision<Next> | undefined>) | undefined;
  /** For a run that follows another: the question about that one has not covered it. */
  readonly unannounced?: true;
}

/** Only guarded() makes one, and only a Decision can be run. */
export interface Decision<Outcome, Next = Outcome> extends Proposal<Outcome, Next> {
  /** What the run destroys for good, one line each. */
  readonly destroys: readonly string[];
  /** How the cluster file differs from that of the last run. Absent: this run keeps none. */
  readonly file?: readonly FieldChange[];
}

/** For a run that follows another, which may have changed the cluster file. */
export async function reloaded(site: Site): Promise<Site> {
  return { ...site, cluster: await site.files.bind(await site.files.spec()) };
}
