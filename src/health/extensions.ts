/** Tells on one connection which checks a cluster does not need: each curl costs a host about 40 ms. */

import { ownApiCurl, ownApiserver } from '../components/kubeadm/api-curl.ts';
import type { CheckInput } from '../model/check.ts';
import { masters } from '../model/cluster.ts';
import { valueOrReason } from './cluster-facts.ts';

const signs = { webhooks: '"failurePolicy":"Fail"', policies: '"policyTypes"' };
const urls = [
  'admissionregistration.k8s.io/v1/validatingwebhookconfigurations',
  'admissionregistration.k8s.io/v1/mutatingwebhookconfigurations',
  'networking.k8s.io/v1/networkpolicies?limit=1&fieldSelector=metadata.namespace!%3Dtrivet-network-policy',
].map((path) => `'${ownApiserver}/apis/${path}'`);

/** False if that is not known. */
export async function lacks({ cluster, hosts, read }: CheckInput, kind: keyof typeof signs): Promise<boolean> {
  const host = masters(cluster).find((one) => hosts.includes(one));
  if (host === undefined) return false;
  const argv = ['sh', '-c', `${ownApiCurl} -f ${urls.join(' ')} && echo listed`, 'extensions', host.internalAddress];
  const answer = await valueOrReason(read(host, { name: 'extensions', argv, parse: (result) => result }));
  return typeof answer === 'object' && answer.stdout.trim().endsWith('listed') && !answer.stdout.includes(signs[kind]);
}
