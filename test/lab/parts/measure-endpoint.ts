/** Measures what clients of the API notice while something happens to the cluster. */

import { longestGap } from '../../../src/drill/judge/longest-gap.ts';
import { monotonicMs } from '../../../src/drill/probes/monotonic.ts';
import { startProbes } from '../../../src/drill/probes/start-probes.ts';
import { readKubeconfig } from '../../../src/kubernetes/kubeconfig.ts';
import { enterLab } from '../../../src/lab/run-in-lab.ts';
import { trivetOk, until } from '../on-lab.ts';

export interface Noticed {
  /** Why new connections to the endpoint failed. */
  readonly failures: readonly string[];
  /** The longest time without a new connection, in milliseconds. */
  readonly gapMs: number;
}

/** Opens a connection to the VIP every 50 ms, from outside the cluster. */
export async function whileProbed(lab: string, file: string, work: () => Promise<unknown>): Promise<Noticed> {
  const { ca } = readKubeconfig(await trivetOk('kubeconfig', '-o', '-', '-f', file));
  const api = { endpoints: [{ address: '192.0.2.100', port: 6443 }], ca };
  const pace = { everyMs: 50, timeoutMs: 2000, maximumSeconds: 2400 };
  const plan = { from: 'switch', api, probes: ['new connections' as const], ...pace, namespace: 'default', run: 'test' };
  const probes = startProbes(plan, enterLab(lab, []));
  await until('service for the probes', 30, async () => probes.events.filter(({ ok }) => ok).length > 10);
  const startMs = monotonicMs();
  await work();
  const window = { startMs, endMs: monotonicMs() };
  const attempts = (await probes.stop()).filter(({ probe, endedMs }) => probe === 'new connections' && endedMs >= startMs);
  for (const { startedMs, endedMs, detail } of attempts.filter(({ ok }) => !ok).slice(0, 40))
    console.log(`failed after ${Math.round(startedMs - startMs)} ms, for ${Math.round(endedMs - startedMs)} ms: ${detail}`);
  return {
    failures: attempts.flatMap(({ ok, detail = '' }) => (ok ? [] : [detail])),
    gapMs: Math.round(longestGap(attempts, window).lengthMs),
  };
}
