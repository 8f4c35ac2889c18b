/** Dependencies of a drill, provided by the command that runs it. */

import { clientGoTimeouts } from '../../components/kubelet/client-go-timeouts.ts';
import type { ClusterStatus } from '../../health/cluster-status.ts';
import type { KubernetesAccess } from '../../kubernetes/kubeconfig.ts';
import type { Cluster } from '../../model/cluster.ts';
import type { Connect } from '../../model/connection.ts';
import type { Emit } from '../../model/event.ts';
import type { AgentInput, AgentProgram } from '../agent/agent.ts';
import type { LabPower } from '../faults/fault.ts';

export interface DrillContext {
  readonly cluster: Cluster;
  readonly connect: Connect;
  readonly tunnel: AgentInput['tunnel'];
  /** Reads the status of the cluster. */
  readonly readStatus: () => Promise<ClusterStatus>;
  /** Admin access through the addresses of the control-plane nodes. Never leaves this computer. */
  readonly access: KubernetesAccess;
  readonly program: AgentProgram;
  readonly power: LabPower | undefined;
  readonly emit: Emit;
  readonly signal: AbortSignal;
  /** Directory of the recordings: NAME.ndjson while a drill runs, NAME.ndjson.gz afterwards. */
  readonly recordings: string;
  readonly trivet: string;
}

/** The timeouts that trivet configures for kubelets and the control plane. */
export const configuredTimeouts = { idleMs: Number(clientGoTimeouts[0].value) * 1000, pingMs: Number(clientGoTimeouts[1].value) * 1000 };
