/** Raw kubeadm configuration: its types, and that it does not set what the cluster file has a key for, nor Docker. */

import { listOf } from '../model/json.ts';
import type { Draft } from './draft.ts';
import { type Finding, formatPath, type Meaning, type Path } from './finding.ts';
import { kubeadmShapeFindings } from './kubeadm-shapes.ts';
import { record, valueAt } from './record.ts';
import { dockerReason, isDocker } from './unsupported.ts';

/** Fields that trivet renders from other keys: an override would contradict the rest of the file. */
const ownKeys: readonly (readonly [Path, string])[] = [
  [['clusterConfiguration', 'kubernetesVersion'], 'spec.kubernetes.version'],
  [['clusterConfiguration', 'controlPlaneEndpoint'], 'spec.controlPlaneEndpoint'],
  [['clusterConfiguration', 'networking'], 'spec.network'],
  [['clusterConfiguration', 'apiServer', 'certSANs'], 'spec.controlPlaneEndpoint.extraSANs'],
  [['clusterConfiguration', 'etcd', 'external'], 'spec.etcd'],
  [['initConfiguration', 'localAPIEndpoint', 'bindPort'], 'spec.controlPlaneEndpoint.port'],
  [['initConfiguration', 'localAPIEndpoint', 'advertiseAddress'], "each host's internalAddress"],
  [['initConfiguration', 'nodeRegistration', 'name'], "each host's name"],
  [['initConfiguration', 'certificateKey'], 'a new key for each run'],
  [['joinConfiguration', 'nodeRegistration', 'name'], "each host's name"],
  [['joinConfiguration', 'discovery'], 'a new token for each run'],
  [['joinConfiguration', 'controlPlane'], "each host's roles and internalAddress"],
  [['kubeletConfiguration', 'clusterDomain'], 'spec.network.dnsDomain'],
];

const criSockets: readonly Path[] = [
  ['initConfiguration', 'nodeRegistration', 'criSocket'],
  ['joinConfiguration', 'nodeRegistration', 'criSocket'],
];

const place = (path: Path): Path => ['spec', 'kubernetes', 'kubeadm', ...path];
const atKey = (path: Path, message: string): Finding => ({ path: place(path), at: 'key', message, expected: '' });

export function kubeadmFindings(draft: Draft): Meaning {
  const { kubeadm, scheme, endpoint } = draft;
  const ownFindings = [
    ...ownKeys.flatMap(([path, key]) =>
      valueAt(path, kubeadm) === undefined ? [] : [atKey(path, `trivet sets this from ${key}; leave it out here`)],
    ),
    ...criSockets.flatMap((path): readonly Finding[] =>
      isDocker(valueAt(path, kubeadm)) ? [{ path: place(path), at: 'value', message: dockerReason, expected: '' }] : [],
    ),
    ...(scheme?.bindsApiservers ? boundApiserverFindings(kubeadm, scheme.name) : []),
    ...(draft.etcd?.topology === 'external' ? externalEtcdFindings(kubeadm) : []),
    ...mountedTwice(draft),
    ...anonymousFindings(kubeadm),
    ...quantityFindings(kubeadm),
    ...(draft.hasBundle && valueAt(['clusterConfiguration', 'imageRepository'], kubeadm) !== undefined
      ? [atKey(['clusterConfiguration', 'imageRepository'], 'the images come from spec.bundle, under their original names; leave this out')]
      : []),
  ];
  const covered = new Set(ownFindings.map(({ path }) => formatPath(path)));
  const shapes = kubeadmShapeFindings(kubeadm).map((finding) => ({ ...finding, path: place(finding.path) }));
  const findings = [...ownFindings, ...shapes.filter(({ path }) => !covered.has(formatPath(path)))];
  return { findings, warnings: scheme?.warnings?.(record(kubeadm.kubeProxyConfiguration), endpoint?.value.text ?? '') ?? [] };
}

export function reservedTwice(data: unknown, { kubeadm }: Draft): readonly Finding[] {
  const path: Path = ['kubeletConfiguration', 'systemReserved', 'memory'];
  if ((valueAt(['spec', 'reservedMemory'], data) ?? 'none') === 'none' || valueAt(path, kubeadm) === undefined) return [];
  return [atKey(path, 'spec.reservedMemory sets this too; leave one of them out')];
}

/** kubeadm passes them on as text, and the kubelet then does not start. */
function quantityFindings(kubeadm: Draft['kubeadm']): readonly Finding[] {
  return ['kubeReserved', 'systemReserved', 'evictionHard', 'evictionSoft', 'evictionMinimumReclaim'].flatMap((key) =>
    Object.entries(record(valueAt(['kubeletConfiguration', key], kubeadm))).flatMap(([name, value]): readonly Finding[] => {
      if (typeof value !== 'string' || /^\+?(\d+\.?\d*|\.\d+)([KMGTPE]i|[numkMGTPE]|[eE][+-]?\d+)?$/.test(value)) return [];
      if (key.startsWith('eviction') && /^[\d.]+%$/.test(value)) return [];
      const path = place(['kubeletConfiguration', key, name]);
      return [{ path, at: 'value', message: `${JSON.stringify(value)} is not valid`, expected: 'a quantity such as 1Gi, 512Mi or 500m' }];
    }),
  );
}

/** The kubelet's probes, and nodes that join, have no credentials. */
function anonymousFindings(kubeadm: Draft['kubeadm']): readonly Finding[] {
  const path: Path = ['clusterConfiguration', 'apiServer', 'extraArgs'];
  return listOf(valueAt(path, kubeadm)).flatMap((item: unknown, index): readonly Finding[] => {
    const { name, value } = record(item);
    // The spellings that Go accepts.
    if (name !== 'anonymous-auth' || !/^(false|f|0)$/i.test(String(value))) return [];
    return [
      {
        path: place([...path, index]),
        at: 'value',
        message: 'the kubelet checks the apiserver without credentials: it would get 401, and keep restarting it',
        expected:
          'an AuthenticationConfiguration that admits anonymous clients to /livez, /readyz and /healthz only (argument authentication-config): see docs/settings.md',
      },
    ];
  });
}

/** kubeadm reads one directory of patches, and trivet needs it: its patch binds the apiserver to the host's internalAddress. */
function boundApiserverFindings(kubeadm: Draft['kubeadm'], scheme: string): readonly Finding[] {
  const patches = ['initConfiguration', 'joinConfiguration'].flatMap((section) =>
    valueAt([section, 'patches'], kubeadm) === undefined
      ? []
      : [
          atKey(
            [section, 'patches'],
            `with ${scheme} trivet uses its own directory of patches, /etc/trivet/kubeadm-patches; leave this out`,
          ),
        ],
  );
  const path: Path = ['clusterConfiguration', 'apiServer', 'extraArgs'];
  const message = `with ${scheme} each apiserver listens on its host's internalAddress only; leave bind-address out`;
  const bound = listOf(valueAt(path, kubeadm)).flatMap((item, index): readonly Finding[] =>
    record(item).name === 'bind-address' ? [{ path: place([...path, index]), at: 'value', message, expected: '' }] : [],
  );
  return [...patches, ...bound];
}

function externalEtcdFindings(kubeadm: Draft['kubeadm']): readonly Finding[] {
  const path: Path = ['clusterConfiguration', 'etcd', 'local'];
  if (valueAt(path, kubeadm) === undefined) return [];
  return [atKey(path, 'with external etcd kubeadm creates no members and ignores this; leave it out')];
}

/** Two volumes at the same path make a pod invalid. */
function mountedTwice({ kubeadm, controlPlaneFiles }: Draft): readonly Finding[] {
  const same = controlPlaneFiles.flatMap((file, index): readonly Finding[] =>
    controlPlaneFiles.indexOf(file) === index
      ? []
      : [
          {
            path: ['spec', 'kubernetes', 'files', index, 'path'],
            at: 'value',
            message: `${String(file)} is already in the list`,
            expected: '',
          },
        ],
  );
  const volumes = ['apiServer', 'controllerManager', 'scheduler'].flatMap((component) => {
    const path: Path = ['clusterConfiguration', component, 'extraVolumes'];
    return listOf(valueAt(path, kubeadm)).flatMap((volume: unknown, index): readonly Finding[] => {
      const { mountPath } = record(volume);
      const message = `trivet mounts the files of spec.kubernetes.files itself; leave out the volume for ${String(mountPath)}`;
      return controlPlaneFiles.includes(mountPath) ? [{ path: place([...path, index]), at: 'value', message, expected: '' }] : [];
    });
  });
  return [...same, ...volumes];
}
