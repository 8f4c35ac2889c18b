/** Why certificates cannot be renewed: a CA has expired, its key is not there, or a clock is wrong. Pure. */

import { Failure } from '../../model/failure.ts';
import { timeOf } from '../../model/text.ts';
import type { HostCertificates } from './host-certificates.ts';

/** More than all hosts need to answer, even if one of them asks for a password. */
const sameTimeMs = 600_000;

/** Throws PREFLIGHT or CERTIFICATE_AUTHORITY with every file and the way out; before anything is changed. `hosts`: by name. */
export function refuseRenewal(hosts: ReadonlyMap<string, HostCertificates>): void {
  refuseWrongClocks(hosts);
  const ended = [...hosts].flatMap(([host, { certificates, now }]) =>
    certificates
      .filter(({ renewedBy, until }) => renewedBy === 'nobody' && until <= now)
      .map(({ path, until }) => `${host}: ${path} expired on ${timeOf(until)}`),
  );
  if (ended.length > 0) {
    throw new Failure('CERTIFICATE_AUTHORITY', 'a CA has expired; certificates that it signs are not valid either', {
      findings: ended,
      remedy: 'replace the CA, then run the command again: docs/certificates.md, “A CA has expired”',
    });
  }
  const missing = [...hosts].flatMap(([host, { withoutKey }]) => withoutKey.map((path) => ({ host, path })));
  const [first] = missing;
  if (first === undefined) return;
  const owner = [...hosts].find(
    ([, { certificates, withoutKey }]) => certificates.some(({ path }) => path === first.path) && !withoutKey.includes(first.path),
  )?.[0];
  const key = first.path.replace(/\.crt$/, '.key');
  throw new Failure('CERTIFICATE_AUTHORITY', 'the key of a CA is missing, so its certificates cannot be renewed', {
    findings: missing.map(({ host, path }) => `${host}: there is ${path}, but not its key`),
    remedy:
      owner === undefined
        ? 'have the owner of the CA sign new certificates: docs/certificates.md, “The key of the CA is kept elsewhere”'
        : `copy ${key} from ${owner} to ${missing.map(({ host }) => host).join(', ')} (mode 0600), then run the command again`,
  });
}

/**
 * A host whose clock is wrong takes valid certificates for expired ones, and its kubelet would lose its own without getting another. New
 * certificates could expire before the other hosts see them.
 */
function refuseWrongClocks(hosts: ReadonlyMap<string, HostCertificates>): void {
  const clocks = [...hosts].map(([host, { now }]) => ({ host, now })).toSorted((one, other) => one.now - other.now);
  const [first, last] = [clocks[0], clocks.at(-1)];
  if (first === undefined || last === undefined || last.now - first.now <= sameTimeMs) return;
  throw new Failure(
    'PREFLIGHT',
    `the clocks of ${first.host} and ${last.host} differ, so it is not certain which certificates have expired`,
    {
      findings: clocks.map(({ host, now }) => `${host}: ${timeOf(now)}`),
      remedy: 'run chrony or systemd-timesyncd on every host, then run the command again',
    },
  );
}
