/**
 * Closes the connections of this node's pods to an apiserver whose host has died. A pod that only watches notices that after up to 45 s, and
 * an operator would fail over that much later than the fence allows.
 */

import type { FlowCutter } from '../care/dataplane/cut-flows.ts';
import type { Agent } from './agent.ts';

/** Above the 5 s for which a living host may be slow. */
const fromMs = 6000;
/** Until Kubernetes has taken it out of the Service, new connections may lead there too. */
const untilMs = 45_000;

export interface DeadApiservers extends Pick<Agent, 'settings' | 'log'> {
  /** Since the agent at that address has answered this one. */
  readonly unansweredMs: (address: string) => number;
  readonly kernelAnswers: (address: string) => Promise<boolean>;
  /** For the Service kubernetes. */
  readonly cutter: Pick<FlowCutter, 'flows' | 'endClients' | 'forget'>;
}

export async function cutDeadApiservers({ settings, unansweredMs, kernelAnswers, cutter, log }: DeadApiservers): Promise<void> {
  for (const name of settings.masters.filter((one) => one !== settings.node)) {
    const address = settings.addresses[name] ?? '';
    if (unansweredMs(address) < fromMs || unansweredMs(address) > untilMs) continue;
    const flows = (await cutter.flows()).filter(({ backend }) => backend.ip === address);
    if (flows.length === 0 || (await kernelAnswers(address))) continue;
    await cutter.endClients(flows);
    await cutter.forget({ ip: address, port: 6443, family: 4 });
    log(`closed ${flows.length} connections of pods to the apiserver of ${name}`);
  }
}
