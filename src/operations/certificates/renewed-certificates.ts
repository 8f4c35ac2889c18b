/** Which certificates a run has replaced. Its changes do not show it: they include programs, timers and restarts. Pure. */

import type { HostCertificates } from '../../components/certificates/host-certificates.ts';

type Hosts = ReadonlyMap<string, Pick<HostCertificates, 'certificates'>>;

/** `HOST:PATH` of each file with a different certificate than before. A host that was not read before has none. */
export function renewedCertificates(before: Hosts, after: Hosts): readonly string[] {
  return [...after].flatMap(([host, { certificates }]) => {
    const former = before.get(host)?.certificates;
    if (former === undefined) return [];
    return certificates
      .filter(({ path, sha256 }) => path.startsWith('/') && former.find((one) => one.path === path)?.sha256 !== sha256)
      .map(({ path }) => `${host}:${path}`);
  });
}
