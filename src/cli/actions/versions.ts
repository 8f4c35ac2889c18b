/** Implements trivet versions: the Kubernetes versions that `bundle create` can build, newest first. */

import { alignColumns } from '../../model/text.ts';
import { defaultKubernetesVersion, isOutOfSupport, knownVersions, previousMinor } from '../../versions/versions.ts';
import { type OutputFormat, printResult } from '../print-result.ts';

export async function versions(options: { readonly output?: OutputFormat }): Promise<void> {
  const described = describeVersions(Date.now());
  await printResult(options.output, {
    data: { versions: described },
    text: () => versionsText(described),
    names: () => described.map(({ kubernetes }) => kubernetes),
  });
}

export function describeVersions(nowMs: number) {
  return knownVersions.toReversed().map((each) => ({
    ...each,
    supported: !isOutOfSupport(each, nowMs),
    default: each.kubernetes === defaultKubernetesVersion,
  }));
}

export function versionsText(described: ReturnType<typeof describeVersions>): string {
  const rows = [
    ['KUBERNETES', 'ETCD', 'COREDNS', 'CONTAINERD', 'SUPPORTED UNTIL'],
    ...described.map(({ kubernetes, etcd, coredns, containerd, supportedUntil, supported, ...each }) => [
      `${kubernetes}${each.default ? ' (default)' : ''}`,
      etcd,
      coredns.slice(1),
      `${containerd} or later`,
      `${supportedUntil}${supported ? '' : ' (ended)'}`,
    ]),
  ];
  const table = alignColumns(rows);
  return `${table.join('\n')}\n\nNew clusters are tested with the default only.\nBuild another one: trivet bundle create --kubernetes ${previousMinor}\nChoose it in the cluster file: spec.kubernetes.version\n`;
}
