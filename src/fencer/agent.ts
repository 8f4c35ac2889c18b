/** What the parts of the fencing agent share. */

import type { AgentSettings, Objection } from '../components/node-fencing/agent-files.ts';
import type { KubernetesClient } from '../kubernetes/client.ts';
import type { Call } from './peers.ts';

export type WithApi = <T>(work: (api: KubernetesClient) => Promise<T>) => Promise<T>;

export interface Agent {
  readonly settings: AgentSettings;
  readonly boot: string;
  /** Monotonic, in milliseconds. */
  readonly now: () => number;
  readonly sleep: (ms: number) => Promise<void>;
  readonly call: Call;
  readonly silentMs: (node: string) => number;
  /** With the credentials of the kubelet. */
  readonly ownApi: WithApi;
  /** Only on a control-plane node. */
  readonly adminApi: WithApi;
  /** Returns how the user's command has failed. */
  readonly powerOff: (node: string) => Promise<string | undefined>;
  /** For trivet status. undefined: the objection is over. */
  readonly object: (node: string, why: Objection | undefined) => void;
  readonly log: (line: string) => void;
}
