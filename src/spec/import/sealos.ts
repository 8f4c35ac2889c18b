/**
 * sealos: a Clusterfile, written by hand, by `sealos gen`, or kept in ~/.sealos/NAME/Clusterfile; or the config.yaml of sealos 3.
 * https://github.com/labring/sealos/blob/main/lifecycle/pkg/types/v1beta1/cluster.go
 */

import { Failure } from '../../model/failure.ts';
import type { Role } from '../../model/host.ts';
import { Secret } from '../../model/secret.ts';
import { hostAddresses } from '../host-addresses.ts';
import { record } from '../record.ts';
import type { ForeignCluster, ForeignHost, ForeignSsh, Note, Tool } from './foreign-cluster.ts';
import { hasKubeadmKind, kubeadmSettings } from './kubeadm.ts';
import { podNetworkNote } from './kubespray.ts';
import { explain, type Hints, notNeeded, type Settings, settings } from './settings.ts';

const isCluster = (document: unknown) => {
  const { apiVersion, kind, spec } = record(document);
  return /^apps\.sealos\.io\/|^zlink\.cloud\.sealos\.io\//.test(String(apiVersion)) && (kind === 'Cluster' || 'hosts' in record(spec));
};
/** sealos 3 has no apiVersion. */
const isConfig3 = (document: unknown) => {
  const data = record(document);
  return !('apiVersion' in data) && 'masters' in data && ['vip', 'pkgurl', 'podcidr', 'lvscarename'].some((key) => key in data);
};

export const sealos: Tool = {
  name: 'sealos',
  usesKubeadm: true,
  recognises: ({ documents }) => documents.some((document) => isCluster(document) || isConfig3(document)),
  read: ({ documents }) => {
    const old = documents.find(isConfig3);
    if (old !== undefined) return readConfig3(settings(old));
    const [cluster, ...more] = documents.filter(isCluster);
    if (more.length > 0) {
      throw new Failure('CLUSTER_FILE', 'the file has several sealos clusters', { remedy: 'keep one of them in a file of its own' });
    }
    return readCluster(settings(cluster), documents);
  },
};

/** The address that sealos gives to each node: trivet's scheme local-care has the same. */
const localVip = '10.103.97.2';

function readCluster(file: Settings, documents: readonly unknown[]): ForeignCluster {
  const notes: Note[] = [];
  const shared = sshOf(settings(file.take('spec', 'ssh')), notes);
  const groups = file.list('spec', 'hosts').map((group) => settings(group));
  const left = new Set<string>();
  const hosts = groups.flatMap((group) => {
    const own = Object.fromEntries(Object.entries(sshOf(settings(group.take('ssh')), notes)).filter(([, value]) => value !== undefined));
    const roles = group.list('roles').map(String);
    const ips = group.list('ips').map(String);
    for (const setting of group.left()) left.add(`hosts.${setting}`);
    return ips.flatMap((ip) => hostsOf(ip, roles, { ...shared, ...own }, notes));
  });
  const images = file.list('spec', 'image').map(String);
  const rootfs = images
    .map((image) => /(?:^|\/)(?:kubernetes|kubernetes-docker|kubernetes-crio)[\w-]*:(v?\d[\w.-]*)(@|$)/.exec(image)?.[1])
    .find((tag) => tag !== undefined);
  const applications = images.filter((image) => !/(^|\/)kubernetes[\w-]*:/.test(image));
  const plugin = applications
    .map((image) => /(?:^|\/)(calico|cilium|flannel|kube-ovn)\b/.exec(image)?.[1])
    .find((name) => name !== undefined);
  const others = applications.filter((image) => plugin === undefined || !image.includes(plugin));
  const generated = documents.filter(isGenerated);
  const {
    first: _,
    taints,
    endpoint,
    scheme: __,
    version,
    name: ___,
    ...kubeadm
  } = kubeadmSettings(documents.filter((document) => hasKubeadmKind(document) && !isGenerated(document)));
  if (![endpoint?.domain, localVip].includes(endpoint?.address) || (endpoint?.port ?? 6443) !== 6443) {
    const text =
      'its address and port are left out: every node gets a load balancer of its own. For yours, set scheme: external and controlPlaneEndpoint';
    notes.push({ settings: ['ClusterConfiguration.controlPlaneEndpoint'], text });
  }
  const configs = documents.filter((document) => !isCluster(document) && !hasKubeadmKind(document));
  const name = file.text('metadata', 'name');
  for (const key of ['apiVersion', 'kind', 'metadata', 'status']) file.take(key);
  const untainted = taints?.length === 0;
  return {
    ...kubeadm,
    name: name === 'default' ? undefined : name,
    version: rootfs ?? version,
    hosts: untainted ? hosts.map((host) => ({ ...host, roles: host.roles.includes('master') ? ['master', 'worker'] : host.roles })) : hosts,
    endpoint: { domain: endpoint?.domain, extraSANs: endpoint?.extraSANs?.filter((each) => each !== localVip) ?? [] },
    notes: [
      ...notes,
      ...(plugin === undefined ? [] : [podNetworkNote('image', plugin)]),
      ...(others.length === 0
        ? []
        : [{ settings: others, text: 'add it to spec.addons, by name or as a chart: trivet explain spec.addons' }]),
      ...kubeadm.notes,
      ...generated.map((document): Note => {
        const kind = String(record(document).kind);
        const key = `${kind.charAt(0).toLowerCase()}${kind.slice(1)}`;
        return {
          settings: [kind],
          text: `sealos has written all its values: add those that you have chosen to spec.kubernetes.kubeadm.${key}`,
        };
      }),
      ...explain([...left, ...file.left()], hints),
      ...configs.map((config): Note => {
        const { kind, metadata } = record(config);
        return {
          settings: [`${String(kind ?? 'a document')} ${String(record(metadata).name ?? '')}`.trim()],
          text: 'sealos writes it into an image: use it with kubectl or helm once the cluster runs',
        };
      }),
    ],
  };
}

/** In the Clusterfile that sealos keeps, these documents have a value for every field. */
function isGenerated(document: unknown): boolean {
  const data = record(document);
  return ['KubeletConfiguration', 'KubeProxyConfiguration'].includes(String(data.kind)) && Object.keys(data).length > 12;
}

/** `192.0.2.11:22` with the roles of its group. The registry is a service that sealos runs on a host. */
function hostsOf(ip: string, roles: readonly string[], ssh: ForeignSsh, notes: Note[]): readonly ForeignHost[] {
  const known = roles.flatMap((role): readonly Role[] => (role === 'master' ? ['master'] : role === 'node' ? ['worker'] : []));
  if (known.length === 0) {
    notes.push({
      settings: [`the host ${ip.replace(/.*@/, '')}`],
      text: `left out: its roles are ${roles.join(', ') || 'missing'}, and trivet needs master or node`,
    });
    return [];
  }
  const addresses = hostAddresses(ip);
  if (addresses.kind === 'wrong') return [{ address: addresses.typed, roles: known, ssh }];
  return addresses.hosts.map(({ address, user, port }) => ({
    address,
    roles: known,
    ssh: { ...ssh, user: user ?? ssh.user, port: port ?? ssh.port },
  }));
}

function sshOf(ssh: Settings, notes: Note[]): ForeignSsh {
  const password = ssh.text('passwd');
  const phrase = ssh.take('pkPasswd') ?? ssh.take('pkpassword');
  if (phrase !== undefined && phrase !== '') {
    notes.push({ settings: ['ssh.pkPasswd'], text: 'the passphrase of the key is not stored: ssh-add asks for it once' });
  }
  if (ssh.text('pkData') !== undefined)
    notes.push({ settings: ['ssh.pkData'], text: 'trivet reads private keys from files: set ssh.keyFile' });
  ssh.take('pkName');
  const login = { user: ssh.text('user'), port: ssh.port('port'), keyFile: ssh.text('pk') };
  const left = ssh.left().map((key) => `ssh.${key}`);
  if (left.length > 0) notes.push({ settings: left, text: 'left out: sealos does not know it either. Check ssh in this file' });
  return { ...login, password: password === undefined ? undefined : new Secret(password) };
}

function readConfig3(file: Settings): ForeignCluster {
  const notes: Note[] = [];
  const password = file.text('passwd');
  const ssh: ForeignSsh = {
    user: file.text('user'),
    keyFile: file.text('privatekey'),
    password: password === undefined ? undefined : new Secret(password),
  };
  if (file.text('pkpassword') !== undefined) {
    notes.push({ settings: ['pkpassword'], text: 'the passphrase of the key is not stored: ssh-add asks for it once' });
  }
  const hosts = [
    ...file.list('masters').flatMap((ip) => hostsOf(String(ip), ['master'], ssh, notes)),
    ...file.list('nodes').flatMap((ip) => hostsOf(String(ip), ['node'], ssh, notes)),
  ];
  const vip = file.text('vip');
  const plugin = file.text('network') ?? 'calico';
  return {
    version: file.text('version'),
    hosts,
    endpoint: {
      domain: file.text('apiserverdomain'),
      address: vip === localVip ? undefined : vip,
      extraSANs: file
        .list('apiservercertsans')
        .map(String)
        .filter((name) => name !== localVip),
    },
    // In sealos every node keeps this address to itself, whatever it is.
    scheme: vip === undefined ? undefined : 'local-care',
    network: { podSubnet: file.text('podcidr'), serviceSubnet: file.text('svccidr'), dnsDomain: file.text('dnsdomain') },
    notes: [...notes, podNetworkNote('network', plugin), ...explain(file.left(), hints)],
  };
}

const hints: Hints = {
  'spec.env': 'variables for the images of sealos: they have no meaning for trivet. For criData, set spec.directories',
  'hosts.env': 'variables for the images of sealos: they have no meaning for trivet',
  'spec.command': 'belongs to the images of sealos',
  'spec.provider': notNeeded,
  pkgurl: 'images and programs come from an offline bundle: trivet bundle create',
  repo: 'images come from an offline bundle: trivet bundle create has --mirror and --registry',
  certpath: notNeeded,
  certetcdpath: notNeeded,
  'lvscare*': notNeeded,
  alioss: 'trivet keeps backups on the control-plane nodes: copy them elsewhere with trivet backup now --to',
};
