/** Subjects: the certificates of the cluster fit its hosts and the endpoint, and their keys are private. */

import { X509Certificate } from 'node:crypto';
import { lackedNames } from '../../components/certificates/host-certificates.ts';
import { certifiedNames, isAdopted } from '../../model/cluster.ts';
import { makePrivate } from './fixes.ts';
import { type Examined, type ExaminedHost, error, type Finding, type Subject } from './subject.ts';

const pki = '/etc/kubernetes/pki';
const kubeletCertificate = '/var/lib/kubelet/pki/kubelet-client-current.pem';

export const certificateNames: Subject = {
  means: 'Clients refuse the connection, because the certificate is not valid for the address that they use.',
  see: `openssl x509 -noout -subject -ext subjectAltName -in ${pki}/apiserver.crt`,
  reads: {
    // Only certificates: some of these files contain a key too.
    certificates: `for file in ${pki}/*.crt ${pki}/etcd/*.crt ${kubeletCertificate} /etc/trivet/pki/*.crt /etc/trivet/pki/etcd/*.crt /etc/trivet/etcd-client/*.crt; do
  [ ! -e "$file" ] || { echo "file $file"; sed -n '/BEGIN CERT/,/END CERT/p' "$file"; }; done
for file in /etc/kubernetes/*.conf; do sed -n "s|^ *client-certificate-data: |inline $file |p" "$file"; done`,
  },
  judge: ({ cluster, hosts }) =>
    hosts.flatMap((examined) => {
      const { host } = examined;
      const certificates = certificatesOf(examined);
      const serving = certificates.get(`${pki}/apiserver.crt`);
      // The check certificates has the endpoint's names of trivet's own clusters.
      const wanted = [...(isAdopted(cluster) ? certifiedNames(cluster) : cluster.endpoint.extraSans), host.internalAddress];
      const missing = lackedNames(serving?.toString(), wanted);
      const node = /CN=system:node:(\S+)/.exec(certificates.get(kubeletCertificate)?.subject ?? '')?.[1];
      return [
        ...(missing.length === 0
          ? []
          : [
              error(
                host.name,
                `the apiserver's certificate is not valid for ${missing.join(', ')}`,
                !isAdopted(cluster) && !missing.includes(host.internalAddress)
                  ? 'trivet up'
                  : `add it to certSANs in the ConfigMap kubeadm-config; on that host: rm ${pki}/apiserver.*; kubeadm init phase certs apiserver --config FILE; restart the apiserver`,
              ),
            ]),
        ...(node === undefined || node === host.name || !hosts.some((other) => other.host.name === node)
          ? []
          : [
              error(
                host.name,
                `the kubelet has the certificate of the node ${node}: its files were copied from there`,
                `on that host: rm /etc/kubernetes/kubelet.conf ${kubeletCertificate}, then join it again`,
              ),
            ]),
      ];
    }),
};

/** Must be the same on all control-plane nodes. */
const sharedFiles = ['ca.crt', 'sa.pub', 'front-proxy-ca.crt', 'etcd/ca.crt'].map((name) => `${pki}/${name}`);

export const keyFiles: Subject = {
  means: 'Control-plane nodes with different keys refuse each other’s tokens and certificates; a readable key gives the cluster away.',
  see: `sha256sum ${sharedFiles.join(' ')}; ls -l /etc/kubernetes ${pki}`,
  reads: {
    digests: `sha256sum ${sharedFiles.join(' ')}`,
    modes: `stat -c '%a %n' /etc/kubernetes/*.conf ${pki}/*.key ${pki}/etcd/*.key`,
  },
  judge: ({ hosts }) => [...differentKeys(hosts), ...hosts.flatMap(readableKeys)],
};

function differentKeys(hosts: Examined['hosts']): readonly Finding[] {
  const control = hosts.filter(({ isMaster }) => isMaster);
  return sharedFiles.flatMap((path) => {
    const digests = control.flatMap(({ host, lines }) => {
      const line = lines('digests').find((each) => each.endsWith(`  ${path}`));
      return line === undefined ? [] : [{ name: host.name, digest: line.slice(0, 64) }];
    });
    const groups = [...Map.groupBy(digests, ({ digest }) => digest).values()].toSorted((a, b) => b.length - a.length);
    const [most, ...others] = groups;
    return others
      .flat()
      .map(({ name }) =>
        error(
          name,
          `${path} differs from that of ${most?.map((each) => each.name).join(', ')}`,
          `copy it, with its key, from ${most?.[0]?.name}, and restart the static pods`,
        ),
      );
  });
}

function readableKeys({ host, lines }: ExaminedHost): readonly Finding[] {
  return lines('modes').flatMap((line) => {
    const [mode = '', path = ''] = line.split(' ');
    // The group may be an operator's choice.
    if (mode.endsWith('0')) return [];
    return [error(host.name, `every user of the host can read ${path} (mode ${mode})`, `chmod 600 ${path}`, { fix: makePrivate(path) })];
  });
}

function certificatesOf({ text }: ExaminedHost): ReadonlyMap<string, X509Certificate> {
  const found = text('certificates')
    .split(/^(?=file |inline )/m)
    .flatMap((part) => {
      const [, kind, file = '', inline = ''] = /^(file|inline) (\S+) ?(.*)/.exec(part) ?? [];
      const certificate = parsed(kind === 'file' ? part.slice(part.indexOf('\n') + 1) : Buffer.from(inline, 'base64').toString());
      return certificate === undefined ? [] : [[file, certificate] as const];
    });
  return new Map(found);
}

function parsed(pem: string): X509Certificate | undefined {
  try {
    return new X509Certificate(pem);
  } catch {
    return undefined;
  }
}
