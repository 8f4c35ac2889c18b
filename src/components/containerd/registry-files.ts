/** Files below /etc/containerd/certs.d: from where containerd pulls the images of a registry. It reads them at every pull. */

import type { Cluster, Registry } from '../../model/cluster.ts';
import type { Host } from '../../model/host.ts';
import { Secret } from '../../model/secret.ts';
import type { Step } from '../../model/step.ts';
import { fileStep } from '../steps.ts';

const root = '/etc/containerd/certs.d';

/**
 * containerd itself has the credentials, and not the kubelet: no other client could pull the sandbox image and, for kubeadm, those of the control
 * plane.
 */
export function registrySteps({ registries = [] }: Cluster, host: Host): readonly Step[] {
  return registries.flatMap((registry) => {
    const directory = `${root}/${registry.host}`;
    const write = (name: string, content: string | Secret) =>
      fileStep(host, `runtime/${registry.host}/${name}`, `${directory}/${name}`, content, { mode: 0o600 });
    const hosts = hostsToml(registry);
    return [
      ...(registry.ca === undefined ? [] : [write('ca.crt', registry.ca)]),
      write('hosts.toml', registry.credentials === undefined ? hosts : new Secret(hosts)),
    ];
  });
}

/**
 * Credentials for containerd's config.toml; empty without any. containerd 1.6 and 1.7 need them there for registries with tokens (Harbor, GitLab):
 * they do not send the header of hosts.toml with the request for a token, as 2.x does.
 */
export function registryLogins({ registries = [] }: Pick<Cluster, 'registries'>): string {
  const logins = new Map<string, string>();
  for (const { host, mirror, credentials } of registries) {
    const server = mirror === undefined ? host.replace(/^docker\.io$/, 'registry-1.docker.io') : new URL(mirror).host;
    if (credentials !== undefined) logins.set(server, credentials.reveal());
  }
  return [...logins]
    .map(([server, login]) => {
      const colon = login.indexOf(':');
      const [username, password] = [login.slice(0, colon), login.slice(colon + 1)].map((text) => JSON.stringify(text));
      const table = `plugins."io.containerd.grpc.v1.cri".registry.configs."${server}".auth`;
      return `\n[${table}]\n  username = ${username}\n  password = ${password}\n`;
    })
    .join('');
}

/**
 * Only one server: with a mirror, containerd would ask the original registry for what the mirror lacks, and give it the time to fail where it
 * cannot be reached.
 */
export function hostsToml({ mirror, credentials, ca }: Omit<Registry, 'host'>): string {
  const [, server = '', path = ''] = /^(https?:\/\/[^/]+)(.*)$/.exec(mirror ?? '') ?? [];
  const lines = [
    '# Written by trivet.',
    ...(mirror === undefined ? [] : [`server = "${server}/v2${path}"`, 'override_path = true']),
    'capabilities = ["pull", "resolve"]',
    ...(ca === undefined ? [] : ['ca = "ca.crt"']),
    ...(credentials === undefined
      ? []
      : ['', '[header]', `  Authorization = "Basic ${Buffer.from(credentials.reveal()).toString('base64')}"`]),
    // containerd 1.6 and 1.7 ignore a file without this table.
    ...['', '[host]'],
  ];
  return `${lines.join('\n')}\n`;
}
