/** Check: no certificate that the cluster needs has expired. Otherwise other checks and phases fail without naming the cause. */

import type { Check } from '../../model/check.ts';
import { hostCertificates } from './host-certificates.ts';
import { certificateProblems } from './judge-certificates.ts';

export const expiredCertificates: Check = {
  name: 'certificates',
  run: async ({ cluster, hosts, read }) => {
    const problems = hosts.map(async (host) => {
      const seen = await read(host, hostCertificates(cluster, host));
      const certificates = seen.certificates.filter(
        // An interrupted join may have left a kubelet without its certificate: the next one starts again.
        ({ name, until }) => until <= seen.now && name !== 'kubelet server' && (seen.joined || name !== 'kubelet client'),
      );
      return certificateProblems(host.name, { ...seen, certificates, timers: [], lacks: [] });
    });
    return (await Promise.all(problems)).flat();
  },
};
