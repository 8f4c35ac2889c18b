/** The secrets of a join: created on a control-plane node, passed in a file, never in argv. */

import type { Fact } from '../../model/fact.ts';
import { Failure } from '../../model/failure.ts';
import { Secret } from '../../model/secret.ts';
import { lastLine } from '../../model/text.ts';

/** A bootstrap token, valid for one hour. */
export const joinToken: Fact<Secret> = {
  name: 'join-token',
  argv: ['kubeadm', 'token', 'create', '--ttl', '1h', '--description', 'trivet up', '--kubeconfig', '/etc/kubernetes/admin.conf'],
  timeoutSeconds: 60,
  secret: true,
  instead: new Secret('created when needed'),
  parse: ({ code, stdout, stderr }) => {
    const token = /^[a-z0-9]{6}\.[a-z0-9]{16}$/m.exec(stdout)?.[0];
    if (code !== 0 || token === undefined) {
      throw new Failure('KUBERNETES', `no join token could be created: ${lastLine(stderr)}`, {
        remedy: 'check that the API answers on that host: kubectl --kubeconfig /etc/kubernetes/admin.conf get nodes',
      });
    }
    return new Secret(token);
  },
};

/**
 * Uploads the control plane's certificates to the cluster, encrypted, and returns the key (64 hex digits).
 * The upload expires after two hours; every run that joins control-plane nodes makes a new one.
 */
export function certificateKey(documents: string): Fact<Secret> {
  return {
    name: 'certificate-key',
    argv: [
      'sh',
      '-c',
      `set -eu; umask 077; d=$(mktemp -d /run/trivet-certs.XXXXXX); trap 'rm -rf "$d"' EXIT; trap 'exit 143' HUP INT TERM PIPE
key=$(kubeadm certs certificate-key); sed "s/@KEY@/$key/" > "$d/upload.yaml"
kubeadm init phase upload-certs --upload-certs --config "$d/upload.yaml" > "$d/log" 2>&1 || { cat "$d/log" >&2; exit 1; }
echo "$key"`,
    ],
    stdin: documents,
    timeoutSeconds: 120,
    secret: true,
    instead: new Secret('created when needed'),
    parse: ({ code, stdout, stderr }) => {
      const key = /^[0-9a-f]{64}$/m.exec(stdout)?.[0];
      if (code !== 0 || key === undefined) {
        throw new Failure('KUBERNETES', `the control plane's certificates could not be uploaded: ${lastLine(stderr)}`, {
          remedy: 'check that etcd has its quorum, on that host: kubectl --kubeconfig /etc/kubernetes/admin.conf get --raw /readyz?verbose',
        });
      }
      return new Secret(key);
    },
  };
}

/** The cluster's CA certificate (PEM), by which a joining host verifies the cluster; undefined without one. */
export const clusterCa: Fact<string | undefined> = {
  name: 'cluster-ca',
  argv: ['cat', '/etc/kubernetes/pki/ca.crt'],
  parse: ({ code, stdout }) => (code === 0 ? stdout : undefined),
};
