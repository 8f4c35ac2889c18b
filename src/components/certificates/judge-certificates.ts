/** Judges the certificates of a host by the time that they have left. Pure. */

import type { Problem } from '../../model/check.ts';
import { timeOf } from '../../model/text.ts';
import type { Certificate, HostCertificates } from './host-certificates.ts';

export type Verdict = 'expired' | 'urgent' | 'soon' | 'valid';

const day = 24 * 3600 * 1000;

/**
 * `soon`: 60 days, and for short-lived certificates a sixth of their time. Timers renew earlier, so this means that renewal fails. `urgent`:
 * three days, or a twentieth. CAs take longer to replace, and kubelets renew theirs later. Nothing renews a kubelet's self-signed certificate
 * before its end, and by default no client verifies it.
 */
export function verdict({ renewedBy, from, until }: Certificate, now: number): Verdict {
  const lifetime = until - from;
  const left = until - now;
  const soon =
    renewedBy === 'nobody' ? Math.min(180 * day, lifetime / 10) : Math.min(60 * day, lifetime / (renewedBy === 'kubelet' ? 20 : 6));
  if (left <= 0) return 'expired';
  if (renewedBy === 'restart') return 'valid';
  if (left < Math.min(3 * day, lifetime / (renewedBy === 'kubelet' ? 50 : 20))) return 'urgent';
  return left < soon ? 'soon' : 'valid';
}

/** An error only for what has expired, or is about to; everything else is a warning. */
export function certificateProblems(
  host: string,
  { certificates, now, timers, withoutKey, lacks = [] }: HostCertificates,
): readonly Problem[] {
  if (certificates.length === 0) return [];
  const bad = certificates
    .map((certificate) => ({ certificate, verdict: verdict(certificate, now) }))
    .filter((each) => each.verdict !== 'valid');
  const groups = Map.groupBy(bad, ({ certificate, verdict: found }) => `${found === 'expired'} ${certificate.renewedBy}`);
  return [
    ...(lacks.length > 0 ? [problem(host, 'error', `the apiserver's certificate is not valid for ${lacks.join(', ')}`, 'trivet up')] : []),
    ...[...groups.values()].map((group) => {
      const ends = Math.min(...group.map(({ certificate }) => certificate.until));
      const names = group.map(({ certificate }) => certificate.name).join(', ');
      const many = group.length > 1;
      const how = group.some((each) => each.verdict === 'expired') ? `expired on` : many ? 'end on' : 'ends on';
      return problem(
        host,
        group.some((each) => each.verdict !== 'soon' && each.certificate.renewedBy !== 'restart') ? 'error' : 'warning',
        `${many ? 'certificates' : 'a certificate'} ${how} ${timeOf(ends)}: ${names}`,
        remedyFor(group, withoutKey),
      );
    }),
    ...timers.flatMap(({ unit, state, lastResult }) =>
      state !== 'active'
        ? [
            problem(
              host,
              'warning',
              `nothing renews the certificates in time (${unit}.timer is ${state || 'missing'})`,
              'trivet up installs it',
            ),
          ]
        : lastResult === 'success' || lastResult === ''
          ? []
          : [problem(host, 'warning', `the last renewal of certificates failed (${lastResult})`, `on that host: journalctl -u ${unit}`)],
    ),
  ];
}

interface Judged {
  readonly certificate: Certificate;
  readonly verdict: Verdict;
}

/** `group`: certificates that are renewed in the same way; all have expired, or none has. */
function remedyFor(group: readonly Judged[], withoutKey: readonly string[]): string {
  switch (group[0]?.certificate.renewedBy) {
    case undefined:
    case 'trivet':
      return withoutKey.length === 0
        ? 'trivet certs renew'
        : `have them signed by the owner of the CA: ${withoutKey.join(', ')} has no key here (docs/certificates.md)`;
    case 'apiserver':
      return withoutKey.length === 0 ? 'trivet certs renew restarts the apiserver' : 'restart the apiservers, one after another';
    case 'restart':
      return 'trivet certs renew';
    case 'kubelet':
      if (group.some(({ certificate, verdict: found }) => found === 'expired' && certificate.name === 'kubelet client')) {
        return 'trivet certs renew';
      }
      return 'the kubelet renews it by itself; if not, on that host: journalctl -u kubelet | grep -i certificate';
    case 'user':
      return 'renew it, replace the files that spec.etcd names, and run trivet up';
    case 'nobody':
      return 'replace the CA: docs/certificates.md';
  }
}

function problem(host: string, severity: Problem['severity'], message: string, remedy: string): Problem {
  return { severity, check: 'certificates', host, message, remedy };
}
