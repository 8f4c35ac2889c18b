/** A context whose server is a forwarder on this computer, and the files of that. See docs/decisions/0057-kubectl-forwarder.md. */

import { hash } from 'node:crypto';
import { once } from 'node:events';
import { globSync } from 'node:fs';
import { readFile } from 'node:fs/promises';
import { connect } from 'node:net';
import { join, resolve } from 'node:path';
import * as z from 'zod';
import { readKubeconfig } from '../../kubernetes/kubeconfig.ts';
import { labDirectories } from '../../lab/lab-directories.ts';
import { makeDirectory, stateDirectory } from '../../local/directories.ts';
import { isRunning } from '../../local/is-running.ts';
import { keepOutOfGit } from '../../local/keep-out-of-git.ts';
import { replaceFile } from '../../local/replace-file.ts';
import { trivetCommand } from '../../local/trivet-command.ts';
import { masters } from '../../model/cluster.ts';
import type { ClusterSpec } from '../../model/cluster-spec.ts';
import { parseJson } from '../../model/json.ts';
import { quote } from '../../model/quote.ts';
import { recordText } from '../../model/stored-format.ts';
import type { Kubeconfig } from '../../operations/kubeconfig/admin-kubeconfig.ts';
import { credentialProgram } from '../../operations/kubeconfig/admin-kubeconfig.ts';

const schema = z.object({
  cluster: z.string(),
  port: z.int(),
  serverName: z.string(),
  servers: z.array(z.string()),
  kubeconfig: z.string().optional(),
  /** Changes with ca.crt, so that a running forwarder reads that again. */
  authority: z.string().optional(),
});
export type ForwarderSettings = z.infer<typeof schema>;

/** undefined: there is no such forwarder. */
export async function forwarderSettings(directory: string): Promise<ForwarderSettings | undefined> {
  return schema.safeParse(parseJson(await readFile(join(directory, 'settings.json'), 'utf8').catch(() => ''))).data;
}

function rootOf(lab: string | undefined): string {
  return join(lab === undefined ? stateDirectory() : labDirectories(lab).directory, 'forwarders');
}

export function forwarderDirectory(kubeconfig: string, context: string, lab: string | undefined): string {
  return join(rootOf(lab), hash('sha256', `${resolve(kubeconfig)}\n${context}`).slice(0, 12));
}

export interface Forwarded {
  readonly cluster: Pick<ClusterSpec, 'name' | 'lab'>;
  readonly adminConf: string;
  /** Of the kubeconfig. */
  readonly path: string;
  readonly name: string;
}

/** Writes the forwarder's files, and adds its context as the current one. A single server needs none. */
export async function withForwarder(direct: Kubeconfig, { cluster, adminConf, path, name }: Forwarded): Promise<Kubeconfig> {
  const [first, second] = direct.clusters;
  if (first === undefined || second === undefined) return direct;
  const directory = forwarderDirectory(path, name, cluster.lab);
  const port = await choosePort(directory);
  const { ca, cert, key } = readKubeconfig(adminConf);
  const servers = direct.clusters.map((one) => new URL(one.cluster.server).host);
  const start = quote(trivetCommand(['kubectl-forwarder', directory]));
  const files = {
    'ca.crt': ca,
    credential: `${JSON.stringify({ clientCertificateData: cert, clientKeyData: key.reveal() })}\n`,
    'credential.sh': credentialProgram({ directory, port, start, direct: direct['current-context'] }),
    'settings.json': recordText({
      cluster: cluster.name,
      port,
      serverName: first.cluster['tls-server-name'] ?? 'kubernetes',
      servers,
      kubeconfig: resolve(path),
      authority: hash('sha256', ca),
    }),
  };
  makeDirectory(directory, 0o700);
  keepOutOfGit(directory);
  for (const [file, text] of Object.entries(files)) await replaceFile(join(directory, file), text, 0o600);
  const copied = `this context works only where trivet kubeconfig has run; elsewhere: kubectl config use-context ${first.name}, or take a file of trivet kubeconfig -o FILE`;
  const args = ['-c', 'if [ -r "$0" ]; then . "$0"; else echo "$1" >&2; exit 1; fi', join(directory, 'credential.sh'), copied];
  const exec = { apiVersion: 'client.authentication.k8s.io/v1', command: '/bin/sh', args, interactiveMode: 'Never' };
  const user = `${name}-forwarded`;
  return {
    ...direct,
    clusters: [...direct.clusters, { name, cluster: { ...first.cluster, server: `https://127.0.0.1:${port}` } }],
    contexts: [...direct.contexts, { name, context: { ...direct.contexts[0]?.context, cluster: name, user } }],
    users: [...direct.users, { name: user, user: { exec } }],
    'current-context': name,
  };
}

/** Below node ports and ephemeral ports. */
async function choosePort(directory: string): Promise<number> {
  const former = (await forwarderSettings(directory))?.port;
  const pid = Number(await readFile(join(directory, 'pid'), 'utf8').catch(() => ''));
  if (former !== undefined && pid > 0 && isRunning(pid)) return former;
  let port = former ?? 20_000 + (hash('sha256', directory, 'buffer').readUInt32BE() % 9000);
  while (await isListening(port)) port += 1;
  return port;
}

export function isListening(port: number): Promise<boolean> {
  const socket = connect(port, '127.0.0.1');
  return once(socket, 'connect')
    .then(
      () => true,
      () => false,
    )
    .finally(() => socket.destroy());
}

/** Gives the cluster's forwarders its control-plane nodes of now. A copy of it on other hosts shares none with them. */
export async function updateForwarders(cluster: ClusterSpec): Promise<void> {
  const root = rootOf(cluster.lab);
  const candidates = (['internalAddress', 'address'] as const).map((key) => masters(cluster).map((host) => `${host[key]}:6443`));
  for (const name of globSync('*', { cwd: root })) {
    const settings = await forwarderSettings(join(root, name));
    const servers = [...new Set(candidates.filter((all) => all.some((one) => settings?.servers.includes(one))).flat())];
    if (settings?.cluster === cluster.name && servers.length > 0 && servers.join() !== settings.servers.join())
      await replaceFile(join(root, name, 'settings.json'), recordText({ ...settings, servers }), 0o600);
  }
}
