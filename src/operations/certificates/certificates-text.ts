/** Formats the certificates of a cluster as a table: one line for each kind, with the hosts that have it. */

import type { Certificate, HostCertificates } from '../../components/certificates/host-certificates.ts';
import { alignColumns, timeOf } from '../../model/text.ts';

interface Row extends Certificate {
  readonly left: string;
  readonly hosts: readonly string[];
}

const renewers: Readonly<Record<Certificate['renewedBy'], string>> = {
  trivet: 'automatically',
  kubelet: 'automatically',
  apiserver: 'automatically',
  restart: 'you: trivet certs renew',
  user: 'you',
  nobody: '-',
};

/** The first to expire comes first. Hosts share a line if their certificates expire at about the same time; the earliest expiry is shown. */
export function certificatesText(hosts: ReadonlyMap<string, HostCertificates>): string {
  const all = [...hosts].flatMap(([host, { certificates, now }]) =>
    certificates.map((certificate) => ({ host, certificate, left: timeLeft(certificate.until - now) })),
  );
  const rows = [...Map.groupBy(all, ({ certificate: { name, renewedBy }, left }) => `${name}\n${renewedBy}\n${left}`).values()]
    .flatMap((group): readonly Row[] => {
      const [first] = group.toSorted((one, other) => one.certificate.until - other.certificate.until);
      return first === undefined ? [] : [{ ...first.certificate, left: first.left, hosts: group.map(({ host }) => host) }];
    })
    .toSorted((one, other) => one.until - other.until);
  return table([
    ['CERTIFICATE', 'VALID UNTIL', 'LEFT', 'RENEWED', 'HOSTS'],
    ...rows.map(({ name, until, left, renewedBy, hosts: on }) => [name, timeOf(until), left, renewers[renewedBy], on.join(', ')]),
  ]);
}

/** 9 years, 364 days, 5 hours, 12 minutes, expired */
export function timeLeft(milliseconds: number): string {
  if (milliseconds <= 0) return 'expired';
  const minutes = milliseconds / 60_000;
  const [unit, size] =
    minutes >= 2 * 525_600 ? ['years', 525_600] : minutes >= 2880 ? ['days', 1440] : minutes >= 120 ? ['hours', 60] : ['minutes', 1];
  return `${Math.floor(minutes / Number(size))} ${unit}`;
}

function table(rows: readonly (readonly string[])[]): string {
  return `${alignColumns(rows).join('\n')}\n`;
}
