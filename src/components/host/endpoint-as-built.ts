/** How the control plane on a host was built: endpoint, scheme and certificate, from its files. */

import { createHash, X509Certificate } from 'node:crypto';
import type { Fact } from '../../model/fact.ts';
import { moveRecordPath, receiptDirectory } from '../../model/receipt.ts';
import { serves } from '../../model/serves.ts';
import { shellFunctions } from '../shell-program.ts';
import { readSections, sections } from './sections.ts';

/** Holds the scheme and variant that trivet built the host with: local-proxy/haproxy. */
export const schemeRecordPath = `${receiptDirectory}/scheme`;

export interface EndpointAsBuilt {
  /** As trivet recorded it; undefined: nothing is recorded. */
  readonly scheme: string | undefined;
  /** Where the admin's kubeconfig points; undefined before there is one. */
  readonly server: { readonly host: string; readonly port: number } | undefined;
  /** What the apiserver's manifest binds it to; undefined: all addresses, or there is no apiserver. */
  readonly bindAddress: string | undefined;
  /** The apiserver's serving certificate; undefined before there is one. */
  readonly certificate: { readonly sha256: string; readonly names: readonly string[] } | undefined;
  /** Where trivet's lines in /etc/hosts lead the endpoint's name; undefined: there are none. */
  readonly named?: { readonly address: string; readonly domain: string };
  /** The apiserver here answers now. */
  readonly serves: boolean;
  /** A move of the endpoint has begun, and is not complete. Absent: no. */
  readonly moving?: true;
}

/** `address`: of the apiserver on this host. */
export function endpointAsBuilt(address: string): Fact<EndpointAsBuilt> {
  return {
    name: `endpoint-as-built ${address}`,
    argv: sections(
      {
        scheme: `cat ${schemeRecordPath}`,
        move: `ls ${moveRecordPath}`,
        server: "grep -m 1 'server:' /etc/kubernetes/admin.conf",
        named: "sed -n '/^# BEGIN trivet cluster/{n;p}' /etc/hosts",
        bind: `${shellFunctions('static-pod.sh')}flag_of kube-apiserver bind-address`,
        certificate: 'cat /etc/kubernetes/pki/apiserver.crt',
        // A cluster may refuse anonymous clients: the kubelet's certificate names this host.
        serves: `pem=/var/lib/kubelet/pki/kubelet-client-current.pem; [ -r $pem ] || pem=
curl -sk --noproxy '*' \${pem:+--cert $pem --key $pem} -o /dev/null --max-time 3 -w '%{http_code}' "https://$1:6443/readyz?exclude=etcd&exclude=etcd-readiness"`,
      },
      [address],
    ),
    parse: ({ stdout }) => {
      const section = readSections(stdout);
      const bind = section('bind');
      const [address, domain] = section('named').split(' ');
      return {
        scheme: section('scheme') || undefined,
        server: readServer(section('server')),
        bindAddress: ['', '0.0.0.0', '::'].includes(bind) ? undefined : bind,
        certificate: readCertificate(section('certificate')),
        serves: serves(Number(section('serves'))),
        ...(address === undefined || domain === undefined ? {} : { named: { address, domain } }),
        ...(section('move') === '' ? {} : { moving: true }),
      };
    },
  };
}

function readServer(line: string): EndpointAsBuilt['server'] {
  const [, host, port] = /server:\s*https:\/\/([^\s:/]+):(\d+)/.exec(line) ?? [];
  return host === undefined ? undefined : { host, port: Number(port) };
}

function readCertificate(pem: string): EndpointAsBuilt['certificate'] {
  if (!pem.includes('-----BEGIN CERTIFICATE-----')) return undefined;
  try {
    const { raw, subjectAltName = '' } = new X509Certificate(pem);
    // DNS:m1, IP Address:192.0.2.11
    const names = subjectAltName.split(',').map((entry) => entry.slice(entry.indexOf(':') + 1).trim());
    return { sha256: createHash('sha256').update(raw).digest('hex'), names };
  } catch {
    // Not a certificate: kubeadm and the apiserver will report it.
    return undefined;
  }
}
