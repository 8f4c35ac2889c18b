/** What etcd's static pod says about its member. In an adopted cluster, the user may have chosen all of it. */

import { posix } from 'node:path';
import { parseDocument } from 'yaml';
import * as z from 'zod';
import type { Fact } from '../../model/fact.ts';
import { lines, readSections, sections } from '../host/sections.ts';

export const etcdManifestPath = '/etc/kubernetes/manifests/etcd.yaml';

export interface StaticMember {
  readonly name: string;
  readonly peerUrl: string;
  /** The data directory on the host, not in the container. Needs no quoting. */
  readonly data: string;
  /** Of the data, for chown. */
  readonly owner: string;
  readonly image: string;
}

export type EtcdManifest =
  | { readonly kind: 'member'; readonly member: StaticMember }
  | { readonly kind: 'missing' }
  /** `reason` continues a sentence that begins with the manifest's path. */
  | { readonly kind: 'unsupported'; readonly reason: string };

export const etcdManifest: Fact<EtcdManifest> = {
  name: 'etcd-manifest',
  argv: sections({
    manifest: `cat ${etcdManifestPath}`,
    // The kubelet also reads etcd.yaml.bak.
    pods: `grep -lx '  name: etcd' ${posix.dirname(etcdManifestPath)}/*`,
  }),
  parse: ({ stdout }) => {
    const section = readSections(stdout);
    if (section('manifest') === '') return { kind: 'missing' };
    const copy = lines(section('pods')).find((path) => path !== etcdManifestPath);
    if (copy !== undefined) return unsupported(`has a copy that the kubelet may run instead: ${copy}`);
    const document = parseDocument(section('manifest'));
    const pod = document.errors.length === 0 ? podSchema.safeParse(document.toJS()).data : undefined;
    return pod === undefined ? unsupported('is not a pod named etcd whose first container is etcd') : memberOf(pod);
  },
};

const securityContext = z.object({ runAsUser: z.number().optional(), runAsGroup: z.number().optional() }).optional();

const containerSchema = z.object({
  name: z.literal('etcd'),
  image: z.string(),
  command: z.array(z.string()).default([]),
  args: z.array(z.string()).default([]),
  env: z.array(z.object({ name: z.string() })).default([]),
  volumeMounts: z.array(z.object({ name: z.string(), mountPath: z.string(), subPath: z.string().default('') })).default([]),
  securityContext,
});

const podSchema = z.object({
  metadata: z.object({ name: z.literal('etcd') }),
  spec: z.object({
    containers: z.tuple([containerSchema], z.unknown()),
    volumes: z.array(z.object({ name: z.string(), hostPath: z.object({ path: z.string() }).optional() })).default([]),
    securityContext,
  }),
});

type Pod = z.infer<typeof podSchema>;

/** With these, etcd would not start from the restored directory alone, or would drop the other members. */
const conflictingFlags = ['wal-dir', 'config-file', 'force-new-cluster'];

const authority = '/etc/kubernetes/pki/etcd/ca.crt';

function memberOf({ spec }: Pod): EtcdManifest {
  const [container] = spec.containers;
  const words = [...container.command, ...container.args];
  const flag = (name: string) => words.findLast((word) => word.startsWith(`--${name}=`))?.slice(`--${name}=`.length) ?? '';
  const given = [
    ...words.map((word) => word.replace(/=.*/, '')),
    ...container.env.map(({ name }) => name.replace('ETCD_', '--').replaceAll('_', '-').toLowerCase()),
  ];
  const conflict = conflictingFlags.find((name) => given.includes(`--${name}`) && flag(name) !== 'false');
  if (conflict !== undefined) return unsupported(`sets --${conflict}`);
  const [name, peerUrl, data] = [flag('name'), flag('initial-advertise-peer-urls'), onHost(spec, flag('data-dir'))];
  if (!/^[\w.-]+$/.test(name)) return unsupported('has no plain --name=NAME');
  if (!/^https?:\/\/[\w.-]+:\d+$/.test(peerUrl)) return unsupported('does not have exactly one URL in --initial-advertise-peer-urls');
  if (data === undefined || !/^(\/[\w.@+-]+)+$/.test(data)) return unsupported('has no --data-dir with a plain path in a hostPath volume');
  // Otherwise an etcd that works would count as dead, and its newer data would be replaced without a warning.
  if (!/https:\/\/(127\.0\.0\.1|0\.0\.0\.0|localhost):2379\b/.test(flag('listen-client-urls'))) {
    return unsupported('lacks https://127.0.0.1:2379 in --listen-client-urls');
  }
  if (onHost(spec, flag('trusted-ca-file')) !== authority) return unsupported(`has another --trusted-ca-file than ${authority}`);
  const { runAsUser = 0, runAsGroup = 0 } = { ...spec.securityContext, ...container.securityContext };
  return { kind: 'member', member: { name, peerUrl, data, owner: `${runAsUser}:${runAsGroup}`, image: container.image } };
}

/** Translates a path in the container. After a restore by hand, often only the volume has the new directory. */
function onHost({ containers: [{ volumeMounts }], volumes }: Pod['spec'], path: string): string | undefined {
  const [mount] = volumeMounts
    .filter(({ mountPath }) => `${path}/`.startsWith(posix.join(mountPath, '/')))
    .toSorted((one, other) => other.mountPath.length - one.mountPath.length);
  const root = volumes.find(({ name }) => name === mount?.name)?.hostPath?.path;
  if (mount === undefined || root === undefined) return undefined;
  return posix.resolve('/', root, mount.subPath, posix.relative(mount.mountPath, path));
}

function unsupported(reason: string): EtcdManifest {
  return { kind: 'unsupported', reason };
}
