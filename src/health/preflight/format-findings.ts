/** Problems as lines for people: errors first, one line for each check and remedy, hosts of one message joined. */

import type { Problem } from '../../model/check.ts';

/**
 * For example `swap: m1, m2: swap is on (/dev/sda2): the kubelet does not start. Remedy: swapoff -a, …`. Hosts that cannot be reached for the
 * same reason share a line, whose remedy names the first one.
 */
export function formatFindings(findings: readonly Problem[]): readonly string[] {
  const errors = findings.filter((finding) => finding.severity === 'error');
  const warnings = findings.filter((finding) => finding.severity === 'warning');
  return [...grouped(errors).map(line), ...grouped(warnings).map((group) => `warning: ${line(group)}`)];
}

function grouped(findings: readonly Problem[]): readonly (readonly Problem[])[] {
  return [
    ...Map.groupBy(
      findings,
      ({ check, message, remedy }) => `${check}\n${['reachable', 'add-ons'].includes(check) ? message : remedy}`,
    ).values(),
  ];
}

function line(group: readonly Problem[]): string {
  const parts = [...Map.groupBy(group, (finding) => finding.message)].map(([message, same]) => {
    const hosts = same.flatMap((finding) => finding.host ?? []);
    return hosts.length === 0 ? message : `${hosts.join(', ')}: ${message}`;
  });
  const remedy = group[0]?.remedy ?? '';
  return `${group[0]?.check}: ${parts.join('; ')}. ${remedy.startsWith('Try: ') ? '' : 'Remedy: '}${remedy}`;
}
