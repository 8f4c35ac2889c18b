/** Chooses the next apiserver and the credentials for it: the first healthy one that did not just fail. */

import { createSecureContext } from 'node:tls';
import { Failure } from '../../model/failure.ts';
import { type Address, addressText } from '../address.ts';
import type { DiscoverySettings } from '../settings.ts';
import type { ApiserverAccess } from './connect-apiserver.ts';
import { readCredentials, readIfThere } from './credentials.ts';

export interface ChooseInput {
  readonly settings: Pick<DiscoverySettings, 'kubeconfig'>;
  /** Healthy apiservers, best first. */
  readonly apiservers: () => readonly Address[];
  /** PEM file; undefined: the CA in the kubeconfig. */
  readonly caFile: string | undefined;
  readonly serverName?: string | undefined;
}

/** wait: not possible yet, but no error. */
export type Choice = { readonly kind: 'wait'; readonly why: string } | { readonly kind: 'connect'; readonly access: ApiserverAccess };

/** Reads all files again. Throws KUBERNETES if the kubeconfig or the CA is invalid. */
export async function chooseApiserver(input: ChooseInput, failed: ReadonlySet<string>): Promise<Choice> {
  const { settings, caFile } = input;
  const credentials = await readCredentials(settings.kubeconfig);
  if (credentials === undefined) return { kind: 'wait', why: `${settings.kubeconfig} or a file that it refers to does not exist yet` };
  const ca = caFile === undefined ? credentials.ca : await readIfThere(caFile);
  if (ca === undefined && caFile !== undefined) return { kind: 'wait', why: `${caFile} does not exist yet` };
  if (ca === undefined) {
    throw new Failure('KUBERNETES', `${settings.kubeconfig} has no CA, so apiservers cannot be verified`, {
      remedy: 'set the CA of the cluster: --ca-file /etc/kubernetes/pki/ca.crt',
    });
  }
  checkCa(ca, caFile ?? settings.kubeconfig);
  const apiservers = input.apiservers();
  const apiserver = apiservers.find((one) => !failed.has(addressText(one))) ?? apiservers[0];
  if (apiserver === undefined) return { kind: 'wait', why: 'no apiserver is healthy' };
  return { kind: 'connect', access: { apiserver, ca, credentials, serverName: input.serverName } };
}

function checkCa(ca: string, source: string): void {
  try {
    if (!ca.includes('-----BEGIN CERTIFICATE-----')) throw new Error('there is no certificate in it');
    createSecureContext({ ca });
  } catch (cause) {
    throw new Failure('KUBERNETES', `the CA in ${source} is not valid`, { cause, remedy: `openssl x509 -noout -subject -in ${source}` });
  }
}
