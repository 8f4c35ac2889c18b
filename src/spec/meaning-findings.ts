/** Contradictions in a cluster file whose values are valid by themselves. */

import { backupFindings } from './backup-schema.ts';
import { addonFindings } from './check-addons.ts';
import { endpointFindings } from './check-endpoint.ts';
import { etcdFindings } from './check-etcd.ts';
import { hostFindings } from './check-hosts.ts';
import { kubeadmFindings, reservedTwice } from './check-kubeadm.ts';
import { masterFindings } from './check-masters.ts';
import { networkFindings } from './check-network.ts';
import { roleFindings } from './check-roles.ts';
import { readDraft } from './draft.ts';
import { extrasFindings } from './extras-schema.ts';
import type { Meaning } from './finding.ts';

export function meaningFindings(data: unknown, allowEven: boolean): Meaning {
  const draft = readDraft(data);
  const masters = masterFindings(draft, allowEven);
  const etcd = etcdFindings(draft, allowEven);
  const kubeadm = kubeadmFindings(draft);
  const extras = extrasFindings(data, draft);
  const absent = draft.hosts.length < draft.listedHosts.length ? ' (hosts with state: absent do not count)' : '';
  return {
    findings: [
      ...hostFindings(draft),
      ...[...roleFindings(draft), ...masters.findings, ...etcd.findings].map((one) => ({ ...one, message: one.message + absent })),
      ...endpointFindings(draft),
      ...networkFindings(draft),
      ...kubeadm.findings,
      ...reservedTwice(data, draft),
      ...addonFindings(data, draft),
      ...backupFindings(data),
      ...extras.findings,
    ],
    warnings: [...masters.warnings, ...etcd.warnings, ...kubeadm.warnings, ...extras.warnings],
  };
}
