/** Reads the certificates on a host, without their keys. */

import { X509Certificate } from 'node:crypto';
import { isIP } from 'node:net';
import { type Cluster, certifiedNames, isAdopted, movesEndpoint } from '../../model/cluster.ts';
import type { Fact } from '../../model/fact.ts';
import type { Host } from '../../model/host.ts';
import { completedMarker } from '../../model/receipt.ts';
import { etcdPki } from '../etcd/etcd-paths.ts';
import { lines, readFiles, readSections, sections } from '../host/sections.ts';
import { certificateSets, renewalUnit } from './certificate-renewal.ts';
import { neededFiles } from './needed-files.ts';
import { controlPlaneCertificates, kubeconfigs, kubernetesPki, stackedEtcdCertificates } from './renewal-script.ts';

export interface Certificate {
  /** `apiserver`, `admin.conf`, `kubelet client`. */
  readonly name: string;
  /** The file; for the certificate that the apiserver presents, its URL. */
  readonly path: string;
  /** Who renews it: trivet, the kubelet, the kubelet when it starts without one, the apiserver at each start, the user, or nobody, as with CAs. */
  readonly renewedBy: 'trivet' | 'kubelet' | 'restart' | 'apiserver' | 'user' | 'nobody';
  /** Milliseconds since 1970; 0 for a certificate that is damaged, or missing although the kubelet needs it. */
  readonly from: number;
  readonly until: number;
  /** In hex, with colons. */
  readonly sha256: string;
}

export interface HostCertificates {
  /** The host's clock, by which its programs judge: milliseconds since 1970. */
  readonly now: number;
  /** trivet has completed this node. False while it joins, after an interrupted join, and on hosts that trivet did not set up. */
  readonly joined: boolean;
  readonly certificates: readonly Certificate[];
  /** The CAs whose key is not on this host. */
  readonly withoutKey: readonly string[];
  /** Of neededFiles(): those that are missing or empty. Only where trivet has completed the node. */
  readonly missing: readonly string[];
  /** Names of the endpoint that the apiserver's certificate lacks. Absent: none, or the certificate is the user's. */
  readonly lacks?: readonly string[];
  /** What renews certificates in time. */
  readonly timers: readonly RenewalTimer[];
}

export interface RenewalTimer {
  readonly unit: string;
  /** active, inactive, …; a host that an older trivet built has none. */
  readonly state: string;
  /** Of the last run: success, exit-code, … */
  readonly lastResult: string;
}

type Known = Pick<Certificate, 'name' | 'renewedBy'>;

const kubeletPki = '/var/lib/kubelet/pki';
const kubeletClient = `${kubeletPki}/kubelet-client-current.pem`;
const kubeletServer = `${kubeletPki}/kubelet-server-current.pem`;
const selfSigned = `${kubeletPki}/kubelet.crt`;
/** The user in the kubeconfig with which `kubeadm join` lets a kubelet request its certificate; kubeadm deletes it afterwards. */
const joiningUser = 'tls-bootstrap-token-user';
/** An apiserver presents, under this name, the certificate with which it calls itself. It exists only in its memory. */
const loopbackUrl = 'https://apiserver-loopback-client:6443/livez';
const quietly = "-sk --noproxy '*' -o /dev/null --max-time 3";
const damaged = { from: 0, until: 0, sha256: '' };

/** No certificates: the host has none yet. */
export function hostCertificates(cluster: Cluster, host: Host): Fact<HostCertificates> {
  const known = certificatesOn(cluster, host);
  // On adopted hosts, trivet renews certificates only when it is asked to.
  const units = host.adopted ? [] : certificateSets(cluster, host).map(renewalUnit);
  const authorities = [...known].flatMap(([path, { renewedBy }]) => (renewedBy === 'nobody' ? [path] : []));
  const pem = [...known.keys()].filter((path) => path.endsWith('.crt'));
  const needed = neededFiles(cluster, host);
  // The content of the others is read.
  const listed = [...new Set([...authorities.map(keyOf), ...needed.filter((path) => !pem.includes(path) && !path.endsWith('.conf'))])];
  const url = `https://${host.internalAddress}:6443/livez`;
  return {
    name: `host-certificates ${host.name}`,
    argv: sections(
      {
        now: 'date +%s%3N',
        served: host.roles.includes('master')
          ? `curl --fail-early ${quietly} -w '%{certs}' "$1" --next ${quietly} -w '\\n==section loopback\\n%{certs}' --connect-to "::$2:" ${loopbackUrl}`
          : 'true',
        units:
          units.length === 0
            ? 'true'
            : `systemctl show --property=Id,ActiveState,Result ${units.map((unit) => `${unit}.timer ${unit}.service`).join(' ')}`,
        keys: listed.length === 0 ? 'true' : `ls ${listed.join(' ')}`,
        kubeconfigs: `grep -HE 'client-certificate(-data)?:' ${[...kubeconfigs, 'kubelet.conf'].map((name) => `/etc/kubernetes/${name}`).join(' ')}`,
        joined: `ls ${completedMarker}`,
        joining: `grep -o ${joiningUser} /etc/kubernetes/bootstrap-kubelet.conf`,
        // These two contain their keys.
        client: `sed -n '/-BEGIN CERT/,/-END CERT/p' ${kubeletClient}`,
        server: `sed -n '/-BEGIN CERT/,/-END CERT/p' ${kubeletServer}`,
        files: `tail -v -n +1 ${pem.join(' ')}`,
      },
      [url, host.internalAddress],
    ),
    parse: ({ stdout }) => {
      const section = readSections(stdout);
      const kubeconfigLines = lines(section('kubeconfigs'));
      const inKubeconfigs = new Map(kubeconfigLines.filter((line) => line.includes('client-certificate-data:')).map(fromKubeconfig));
      const joined = section('joined') !== '';
      // Also on a node that was set up by hand, where an interrupted renewal has deleted the file. While a node joins, its kubelet.conf
      // already names the certificate that it has requested.
      const needsClient = joined || (section('joining') === '' && kubeconfigLines.some((line) => line.includes(kubeletClient)));
      const files = new Map([
        [url, section('served')],
        [loopbackUrl, section('loopback')],
        // A kubelet starts with the certificate in kubelet.conf, if there is one.
        [kubeletClient, inKubeconfigs.get('/etc/kubernetes/kubelet.conf') ?? section('client')],
        [kubeletServer, section('server')],
        ...inKubeconfigs,
        ...readFiles(section('files')),
      ]);
      // Signed certificates replace the self-signed one, whose file remains.
      if (section('server') !== '') files.delete(selfSigned);
      const certificates = [...known].flatMap(([path, about]) => {
        const found = read(path, about, files.get(path) ?? '');
        const isMissing = found.length === 0 && path === kubeletClient && needsClient;
        return isMissing ? [{ ...about, path, ...damaged }] : found;
      });
      const keys = new Set(lines(section('keys')));
      const isThere = (path: string) =>
        keys.has(path) || (files.get(path) ?? '').trim() !== '' || kubeconfigLines.some((line) => line.startsWith(`${path}:`));
      const property = unitProperties(section('units'));
      const names = isAdopted(cluster) || movesEndpoint(cluster) ? [] : certifiedNames(cluster);
      const lacks = lackedNames(files.get(`${kubernetesPki}/apiserver.crt`), names);
      return {
        ...(lacks.length > 0 && { lacks }),
        now: Number(section('now')),
        joined,
        certificates,
        withoutKey: certificates.flatMap(({ path, renewedBy }) => (renewedBy === 'nobody' && !keys.has(keyOf(path)) ? [path] : [])),
        missing: joined ? needed.filter((path) => !isThere(path)) : [],
        timers: units.map((unit) => ({
          unit,
          state: property(`${unit}.timer`, 'ActiveState'),
          lastResult: property(`${unit}.service`, 'Result'),
        })),
      };
    },
  };
}

/** The names that a certificate is not valid for. None for a missing or damaged one, which is a problem of its own. */
export function lackedNames(pem: string | undefined, names: readonly string[]): readonly string[] {
  try {
    const certificate = new X509Certificate(pem ?? '');
    return [...new Set(names)].filter(
      (name) => !(isIP(name) ? certificate.checkIP(name) : certificate.checkHost(name, { subject: 'never' })),
    );
  } catch {
    return [];
  }
}

/** Parses the blocks of systemctl show, in each of which systemd chooses the order. */
function unitProperties(text: string): (unit: string, name: string) => string {
  const blocks = text
    .split(/\n\s*\n/)
    .map((block) => new Map(Array.from(block.matchAll(/^(\w+)=(.*)$/gm), ([, key = '', value = '']) => [key, value])));
  return (unit, name) => blocks.find((block) => block.get('Id') === unit)?.get(name) ?? '';
}

/** The certificates that a host may have, by path. */
function certificatesOn(cluster: Cluster, host: Host): ReadonlyMap<string, Known> {
  const sets = certificateSets(cluster, host);
  const stacked = cluster.etcd.name === 'stacked';
  const leaf = (path: string, name: string, renewedBy: Known['renewedBy'] = 'trivet') => [path, { name, renewedBy }] as const;
  const authority = (directory: string, name: string) => [`${directory}/${name}.crt`, { name, renewedBy: 'nobody' }] as const;
  const controlPlane = [
    ...[...controlPlaneCertificates, ...(stacked ? stackedEtcdCertificates : [])].map((name) => leaf(`${kubernetesPki}/${name}.crt`, name)),
    ...kubeconfigs.map((name) => leaf(`/etc/kubernetes/${name}`, name)),
    leaf(`https://${host.internalAddress}:6443/livez`, 'apiserver, as presented'),
    leaf(loopbackUrl, 'apiserver-loopback-client', 'apiserver'),
    ...(stacked
      ? []
      : [leaf(cluster.etcd.access(cluster, host).certFile, 'apiserver-etcd-client', cluster.etcd.name === 'hosted' ? 'trivet' : 'user')]),
    ...['ca', 'front-proxy-ca', ...(stacked ? ['etcd/ca'] : [])].map((name) => authority(kubernetesPki, name)),
  ];
  const member = [...['etcd/server', 'etcd/peer', 'etcd/healthcheck-client'].map((name) => leaf(`${etcdPki}/${name}.crt`, name))];
  const isNode = host.roles.includes('master') || host.roles.includes('worker');
  return new Map<string, Known>([
    ...(sets.includes('control-plane') ? controlPlane : []),
    ...(sets.includes('etcd') ? [...member, authority(etcdPki, 'etcd/ca')] : []),
    ...(isNode
      ? [
          leaf(kubeletClient, 'kubelet client', 'kubelet'),
          leaf(kubeletServer, 'kubelet server', 'kubelet'),
          leaf(selfSigned, 'kubelet server', 'restart'),
        ]
      : []),
  ]);
}

function keyOf(certificate: string): string {
  return certificate.replace(/\.crt$/, '.key');
}

/** `/etc/kubernetes/admin.conf:    client-certificate-data: LS0t…` */
function fromKubeconfig(line: string): readonly [path: string, pem: string] {
  const [, path = '', data = ''] = /^(\/[^:]+):\s*client-certificate-data:\s*(\S+)/.exec(line) ?? [];
  return [path, Buffer.from(data, 'base64').toString()];
}

/** A damaged certificate is treated as long expired. */
function read(path: string, about: Known, text: string): readonly Certificate[] {
  const pem = /-----BEGIN CERTIFICATE-----[^-]*-----END CERTIFICATE-----/.exec(text)?.[0];
  if (pem === undefined) return [];
  try {
    const { issuer, validFrom, validTo, fingerprint256 } = new X509Certificate(pem);
    // The kubelet names its own CA NAME-ca@SECONDS. A certificate of another CA is the user's.
    if (about.renewedBy === 'restart' && !/-ca@\d+$/.test(issuer)) return [];
    return [{ ...about, path, from: Date.parse(validFrom), until: Date.parse(validTo), sha256: fingerprint256 }];
  } catch {
    return about.renewedBy === 'restart' ? [] : [{ ...about, path, ...damaged }];
  }
}
