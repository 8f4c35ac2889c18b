/** The cluster file's schema: every key with its description, its default and the values that it accepts. */

import * as z from 'zod';
import { mostHosts } from '../model/host.ts';
import { defaultKubernetesVersion } from '../versions/versions.ts';
import { addons } from './addon-schema.ts';
import { backup } from './backup-schema.ts';
import { fencing, replicatedData } from './data-schema.ts';
import { drill } from './drill-schema.ts';
import { etcd } from './etcd-schema.ts';
import { files, hooks, proxy } from './extras-schema.ts';
import { host, ssh } from './host-schema.ts';
import { bundle, registries } from './registry-schema.ts';
import {
  address,
  dnsLabel,
  domain,
  domainOrAddress,
  expects,
  list,
  map,
  passthrough,
  path,
  port,
  sizePattern,
  subjectName,
  subnet,
  text,
} from './schema-values.ts';
import { scheme } from './scheme-schema.ts';
import { access, oidc, security } from './security-schema.ts';

const dns = z.strictObject(
  {
    on: z
      .enum(['masters', 'workers', 'all'], expects('masters, workers or all'))
      .default('masters')
      .describe('Nodes that CoreDNS runs on, at most one replica each. masters: the control-plane nodes.'),
    as: z
      .enum(['deployment', 'daemonset'], expects('deployment or daemonset'))
      .default('deployment')
      .describe('deployment: one or more replicas. daemonset: one on each of those nodes.'),
  },
  map(),
);

const cni = z
  .union(
    [
      z.enum(['builtin', 'existing'], expects('builtin or existing')),
      z
        .strictObject({
          manifest: path().optional().describe('File with the manifests to apply.'),
          addon: dnsLabel()
            .optional()
            .describe('An entry of spec.addons. It and those before it are installed before nodes are waited for.'),
        })
        .refine(({ manifest, addon }) => (manifest === undefined) !== (addon === undefined), {
          ...expects('either manifest or addon'),
          path: ['manifest'],
        }),
    ],
    expects('builtin, existing, {manifest: PATH} or {addon: NAME}'),
  )
  .default('builtin')
  .describe(
    'Pod network. builtin: plain routes, and a tunnel where they cannot work. existing: the one that an adopted cluster has. Or {addon: NAME} or {manifest: PATH}, for example for Calico or Cilium.',
  );

const filePathText = 'a path for the file, such as /etc/kubernetes/audit.yaml, but not below pki or manifests';
const controlPlaneFile = z.strictObject(
  {
    path: text(filePathText, /^(?!\/etc\/kubernetes\/(pki|manifests|files)\/)(?!.*\/\.{1,2}(\/|$))(\/[\w.-]+){2,}$/).describe(
      'Path of the file for the apiserver, and for other components whose arguments name it.',
    ),
    source: path().describe('The file on this computer, relative to the cluster file.'),
  },
  map('a map with path and source'),
);

const versionText = `a version such as ${defaultKubernetesVersion}`;
/** With everything below them. */
const reserved = [
  ...['/dev', '/etc', '/proc', '/run', '/sys', '/tmp', '/var/tmp', '/opt/cni', '/opt/trivet'],
  ...['cni', 'containerd', 'kubelet', 'etcd', 'trivet', 'trivet-etcd'].map((name) => `/var/lib/${name}`),
];
/** They may be empty now, but others write there. */
const shared = ['/opt', '/home', '/media', '/usr', '/usr/local', '/usr/local/bin', '/usr/local/sbin', '/usr/local/lib'];

const dataDirectory = (program: string) =>
  text(`an absolute path of letters, digits, _, . and -, such as /data/${program}`, /^(\/\w[\w.-]*)+\/?$/)
    .refine(
      (path) => !shared.includes(path.replace(/\/$/, '')) && !reserved.some((one) => `${path}/`.startsWith(`${one}/`)),
      expects(`a directory for lasting data that nothing else uses, such as /data/${program}`),
    )
    .overwrite((path) => path.replace(/\/$/, ''))
    .optional()
    .describe(`A new or empty directory, which is mounted on /var/lib/${program}.`);

const directories = z
  .strictObject(
    { containerd: dataDirectory('containerd'), kubelet: dataDirectory('kubelet') },
    expects('{containerd: PATH, kubelet: PATH}'),
  )
  .refine(
    ({ containerd, kubelet }) =>
      !containerd || !kubelet || !(`${containerd}/`.startsWith(`${kubelet}/`) || kubelet.startsWith(`${containerd}/`)),
    { ...expects('a directory beside that of containerd, neither inside the other'), path: ['kubelet'] },
  )
  .optional()
  .describe('Data on another disk, for new nodes. Nodes that have joined keep theirs where it is.');

const kubernetes = z.strictObject(
  {
    version: text(versionText, /^v(0|[1-9]\d*)\.(0|[1-9]\d*)\.(0|[1-9]\d*)(-[0-9A-Za-z.-]+)?$/)
      .default(defaultKubernetesVersion)
      .describe('Kubernetes version.'),
    containerRuntime: z.literal('containerd', expects('containerd')).optional().describe('containerd is the only one supported.'),
    ignorePreflightErrors: z
      .array(text('a name of a kubeadm check, such as SystemVerification', /^[A-Za-z][\w./:-]*$/), list)
      .default([])
      .describe('kubeadm checks to ignore (--ignore-preflight-errors).'),
    kubeadm: z
      .strictObject(
        {
          clusterConfiguration: passthrough('ClusterConfiguration'),
          initConfiguration: passthrough('InitConfiguration'),
          joinConfiguration: passthrough('JoinConfiguration'),
          kubeletConfiguration: passthrough('KubeletConfiguration'),
          kubeProxyConfiguration: passthrough('KubeProxyConfiguration'),
        },
        map(),
      )
      .prefault({})
      .describe('Raw kubeadm configuration, for settings that this file has no key for.'),
    files: z
      .array(controlPlaneFile, list)
      .default([])
      .describe(
        'Files that the control plane reads, such as an audit policy or encryption keys. trivet copies them to every control-plane node and mounts them.',
      ),
  },
  map(),
);

const controlPlaneEndpoint = z.strictObject(
  {
    domain: domainOrAddress()
      .default('apiserver.cluster.local')
      .describe(
        'DNS name of the endpoint in certificates, kubeconfigs and /etc/hosts of every host, so that the address can change later.',
      ),
    address: address()
      .optional()
      .describe(
        'Virtual IP address, or the address of your load balancer. Some schemes have a default; a single control-plane node can use its own. Leave it out for a load balancer that only DNS knows, and name it as domain.',
      ),
    port: port().optional().describe('Port of the API. Default: 6443, or 8443 with a balancer on the control-plane nodes.'),
    extraSANs: z.array(subjectName(), list).default([]).describe("Additional names and addresses in the apiserver's certificate."),
  },
  map(),
);

const network = z.strictObject(
  {
    podSubnet: subnet().default('10.244.0.0/16').describe('IP addresses of pods. Each node gets a /24 of it.'),
    serviceSubnet: subnet().optional().describe('IP addresses of Services. Default: 10.96.0.0/12, or 10.96.0.0/16 with local-care.'),
    dnsDomain: domain().default('cluster.local').describe("The cluster's DNS domain."),
    cni,
    tunnel: z
      .enum(['auto', 'always'], expects('auto or always'))
      .default('auto')
      .describe(
        'Where the built-in pod network uses its VXLAN tunnel. auto: between nodes that are not on one subnet. always: between all nodes, for networks that drop packets with the addresses of pods, as clouds do.',
      ),
    tunnelPort: port()
      .refine((given) => given >= 1024 && given !== 7946, expects('a port from 1024 on, but not 7946, which MetalLB uses'))
      .optional()
      .describe('UDP port of the tunnel. Default: 8472, which VMware may drop. A change interrupts the tunnel for a moment.'),
  },
  map(),
);

export const clusterSchema = z
  .strictObject(
    {
      apiVersion: z.literal('trivet.dev/v1alpha1', expects('trivet.dev/v1alpha1')).describe('Version of this format.'),
      kind: z.literal('Cluster', expects('Cluster')).describe('Kind of this document.'),
      metadata: z.strictObject({ name: dnsLabel().describe("The cluster's name.") }, map('a map with name')).describe('About the cluster.'),
      spec: z
        .strictObject(
          {
            kubernetes: kubernetes.prefault({}).describe('Kubernetes version and configuration.'),
            bundle,
            containerd: z
              .enum(['bundled', 'host'], expects('bundled or host'))
              .optional()
              .describe(
                'Whose containerd the nodes run. bundled: that of the bundle, also on nodes that have another one. host: their own. Default: a node keeps the one that it has, and others get that of the bundle.',
              ),
            programs: z
              .enum(['bundled', 'host'], expects('bundled or host'))
              .optional()
              .describe(
                'Whose keepalived, haproxy, nginx, nft and curl new hosts run. bundled: those of the bundle, on every distribution (the default). host: those of the distribution, with its security updates. A host keeps the kind that it was set up with.',
              ),
            directories,
            registries,
            proxy,
            files,
            hooks,
            lab: dnsLabel().optional().describe('Name of the trivet lab that these hosts belong to.'),
            ssh: ssh('SSH login for all hosts. Each host can override it. Users other than root need sudo.'),
            hosts: z
              .array(host, expects('a list of hosts'))
              .min(1, expects('at least one host'))
              .describe(
                `The hosts, at most ${mostHosts}. To add one, add a line and run trivet up again. To remove one: state: absent, or trivet remove.`,
              ),
            controlPlaneEndpoint: controlPlaneEndpoint.prefault({}).describe('Address that clients use for the Kubernetes API.'),
            scheme,
            etcd,
            profile: z
              .enum(['standard', 'good-lan'], expects('standard or good-lan'))
              .default('standard')
              .describe('good-lan: faster failover, for hosts on one reliable network with fast disks.'),
            nodeFailover: z
              .enum(['standard', 'fast'], expects('standard or fast'))
              .optional()
              .describe(
                "How soon a dead node leaves Services, and the pods of Deployments are replaced. fast, which trivet init writes: after 12 s and 27 s. Default: standard, Kubernetes' 50 s and 350 s.",
              ),
            fencing,
            replicatedData,
            controlPlaneFirst: z
              .boolean(expects('true or false'))
              .optional()
              .describe(
                'The control plane and the kubelet get CPU time before pods. On by default, except on adopted hosts. true also restarts apiservers whose probes include etcd, one at a time.',
              ),
            repair: z
              .boolean(expects('true or false'))
              .optional()
              .describe(
                'Hosts repair a damaged or fragmented member of etcd, and restart a hung kubelet or containerd. On by default; never on adopted hosts.',
              ),
            security,
            oidc,
            access,
            reservedMemory: text('auto, none, or a size such as 512Mi or 1.5Gi', new RegExp(`^(auto|none|${sizePattern.source})$`))
              .optional()
              .describe(
                'Memory of each node that pods cannot have. auto: by its size. Default: auto for a new cluster; a running one stays as it is.',
              ),
            certificates: z
              .enum(['upload', 'copy'], expects('upload or copy'))
              .default('upload')
              .describe("How new control-plane nodes get the cluster's keys. upload: through an encrypted Secret. copy: over SSH."),
            dns: dns.prefault({}).describe('Where cluster DNS runs.'),
            network: network
              .prefault({})
              .describe('Networks of the cluster. They must not overlap each other or the network of the hosts.'),
            backup: backup.prefault({}).describe('Backups of etcd and of the keys of the cluster, on the control-plane nodes.'),
            addons,
            drill: drill.prefault({}).describe('How drills of this cluster are judged.'),
          },
          map(),
        )
        .describe('Desired state of the cluster.'),
    },
    map('a cluster: a map with apiVersion, kind, metadata and spec'),
  )
  .meta({ title: 'trivet cluster', description: 'A highly available Kubernetes cluster on your own servers (trivet.dev/v1alpha1).' });

/** The file's content with its defaults; paths are relative, and hosts lack the shared SSH settings. */
export type ClusterFile = z.output<typeof clusterSchema>;
