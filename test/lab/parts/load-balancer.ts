/** A Service of type LoadBalancer with a pod on every node, and the drill that powers its announcer off. */

import { expect } from 'vitest';
import { readRecording } from '../../../src/drill/recording/read-recording.ts';
import { judged } from '../../../src/drill/report/judged.ts';
import { runInLab } from '../../../src/lab/run-in-lab.ts';
import { healthyStatus, trivet } from '../on-lab.ts';
import { addonLab } from './addon-lab.ts';
import { drillRow } from './drill-rows.ts';
import { drillFlags, expectDrill } from './expect-drill.ts';

/** MetalLB's hash gives the first address to a worker. */
export const metallb = { name: 'metallb', addresses: ['192.0.2.229-192.0.2.239'] };
const url = 'http://192.0.2.229/';

export const onMasters =
  'tolerations: [{ key: node-role.kubernetes.io/control-plane, operator: Exists }], terminationGracePeriodSeconds: 0';

export async function expectBalanced(name: string): Promise<void> {
  const { kubectl } = addonLab(name);
  await kubectl(`apply -f - <<< 'apiVersion: apps/v1
kind: DaemonSet
metadata: { name: front }
spec:
  selector: { matchLabels: { app: front } }
  template: { metadata: { labels: { app: front } }, spec: { ${onMasters}, containers: [{ name: a, image: "trivet.dev/hello:v1" }] } }
---
apiVersion: v1
kind: Service
metadata: { name: front }
spec: { type: LoadBalancer, externalTrafficPolicy: Local, selector: { app: front }, ports: [{ port: 80, targetPort: 8080 }] }'`);
  await kubectl('rollout status daemonset front --request-timeout=0');
  const answer = async () => (await runInLab(name, ['curl', '-s', '--noproxy', '*', '-m', '3', url])).stdout;
  await expect.poll(answer, { timeout: 240_000, interval: 2000 }).toContain('hello v1');
}

/** `measured` gets the gap of the address in seconds. */
export async function drillAnnouncer(name: string, clientsOn: string, measured: (gap: number) => void, target = url): Promise<void> {
  const { file } = addonLab(name);
  const flags = ['--url', target, '--hold', '15', '--clients-on', clientsOn, '-f', file, ...drillFlags];
  await expectDrill(async () => {
    await healthyStatus(file);
    const { stdout } = await trivet(['drill', 'run', 'announcer-power-off', ...flags]);
    const { recording } = drillRow(stdout);
    if (recording === undefined) return stdout;
    const { verdict } = judged(await readRecording(recording));
    measured(Number(verdict.gaps.find(({ probe }) => probe === 'application')?.gapMs) / 1000);
    return stdout;
  });
}
