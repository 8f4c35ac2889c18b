/** Renders docs/scheme-results.md from the recorded results of the matrix. Pure. */

import { type ClientsFigures, gapSeconds } from './clients-schema.ts';
import { markdownTable, seconds } from './figures.ts';
import type { LossResult, MatrixResult } from './matrix-result.ts';
import { describeEnvironment } from './surroundings.ts';

const order = ['vip-on-masters', 'local-care', 'local-proxy', 'external-pair', 'external'];

export function matrixPage(results: readonly MatrixResult[]): string {
  const sorted = results.toSorted((a, b) => order.indexOf(a.scheme) - order.indexOf(b.scheme) || a.case.localeCompare(b.case));
  const losses = sorted.flatMap((result) => result.losses.map((loss) => ({ result, loss })));
  return `# Every scheme on practice hosts

${schemesMethod}
${markdownTable(
  ['case', 'etcd', 'certificates', 'hosts', 'up', 'changes of a second up', 'reset', 'result'],
  sorted.map((result) => [
    result.case,
    result.etcd,
    result.certificates,
    result.release === 'bookworm' ? 'Debian 12' : 'Debian 13',
    upSeconds(result),
    result.changedAgain === undefined ? '–' : String(result.changedAgain),
    secondsOf(result, 'reset leaves nothing'),
    result.failed === undefined ? 'passed' : `**failed** at «${result.failed.step}»: ${result.failed.why.slice(0, 120)}`,
  ]),
)}

## Power-off of a host

The longest gap of each client, outside the cluster / on the worker. Each case ran once; medians are in [bench/README.md](../bench/README.md).

${markdownTable(
  ['case', 'lost', 'new connections', 'reused connection', 'linearizable reads', 'writes', 'acknowledged, lost', 'healthy after'],
  losses.map(({ result, loss }) => [
    result.case,
    lostText(result, loss),
    both(loss, (clients) => gapSeconds(clients, 'new connections')),
    both(loss, (clients) => gapSeconds(clients, 'reused connection')),
    seconds(gapSeconds(loss.outside, 'linearizable reads')),
    seconds(gapSeconds(loss.outside, 'writes')),
    `${loss.acknowledged}, ${loss.lost.length === 0 ? '0' : `**${loss.lost.length}**`}`,
    seconds(loss.healedSeconds, 0),
  ]),
)}

Watches observe an object that changes ten times a second, each on its own connection. [The benchmark](../bench/README.md#failover-under-every-scheme) shows when their connections are cut.

${markdownTable(
  ['case', 'lost', 'longest time without changes', 'kubelet’s watch'],
  losses.map(({ result, loss }) => [
    result.case,
    lostText(result, loss),
    both(loss, ({ watch }) => milliseconds(watch?.gapMs)),
    seconds(gapSeconds(loss.outside, 'kubelet')),
  ]),
)}

## Environment

${[...new Set(sorted.map(({ on }) => describeEnvironment(on)))].map((text) => `- ${text}`).join('\n') || 'Not run yet.'}

${[...new Set(sorted.map(versionsText))].map((text) => `- ${text}`).join('\n')}
`;
}

const schemesMethod = `Every scheme in a lab with three control-plane nodes and a worker, and with load balancer or etcd hosts if the case needs them. Each case creates a cluster (some start with one control-plane node and grow to three), runs \`trivet up\` and \`trivet plan\` again, powers hosts off by [drills](drills.md), and resets the cluster.

The tables below hold for the commits and the Kubernetes version under [Environment](#environment). They are generated from the results of the [story](matrix.md) every-scheme.

Clients outside use the endpoint. If it is node-local, they use the control-plane nodes directly, and try the next one too after 0.3 s without a connection. Clients on the worker use the same endpoint as its kubelet. New connections are opened every 50 ms, with a timeout of 1 s. Silent connections are closed after 6 s, as trivet configures it for kubelets. The kubelet's watch is measured twice a second, by its report on a pod that is bound to its node directly.
`;

/** outside / worker */
function both(loss: LossResult, of: (clients: ClientsFigures) => number): string {
  return `${seconds(of(loss.outside))} / ${seconds(of(loss.worker))}`;
}

function milliseconds(value: number | undefined): number {
  return value === undefined ? Number.NaN : value / 1000;
}

function lostText({ scheme }: MatrixResult, { loss, victim }: LossResult): string {
  if (loss === 'master') return `${victim}, a control-plane node`;
  return scheme === 'external-pair' ? `${victim}, the load balancer with the VIP` : `${victim}, the control-plane node with the VIP`;
}

function upSeconds(result: MatrixResult): string {
  const grown = result.seconds['up with one master'];
  return grown === undefined ? secondsOf(result, 'up') : `${seconds(grown, 0)} + ${secondsOf(result, 'up with three masters')}`;
}

function secondsOf(result: MatrixResult, step: string): string {
  return seconds(result.seconds[step] ?? Number.NaN, 0);
}

function versionsText({ kubernetes, release, packages }: MatrixResult): string {
  const others = Object.entries(packages).map(([name, version]) => `${name} ${version}`);
  return `Kubernetes ${kubernetes}, Debian ${release === 'bookworm' ? '12' : '13'}: ${others.join(', ')}`;
}
