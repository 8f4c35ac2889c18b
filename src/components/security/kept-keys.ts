/** Phase of reset: the user's own etcd keeps the cluster's data, and no backup has the keys of its Secrets. */

import { masters } from '../../model/cluster.ts';
import type { Phase } from '../../model/phase.ts';
import { backupDirectory } from '../backup/backup-paths.ts';
import { keyFile, keysIn, keysPath, newestOf } from '../kubeadm/security/key-file.ts';

export const keptKeys: Phase = {
  name: 'kept-keys',
  summary: 'keep the keys of the Secrets that stay in your etcd',
  usualSeconds: 1,
  hosts: masters,
  plan: async ({ host, read }) => {
    const { name, generation } = newestOf(keysIn((await read(host, keyFile)).reveal()) ?? []);
    if (generation === 0) return [];
    const path = `${backupDirectory}/secret-keys-${name}.yaml`;
    const argv = ['sh', '-c', 'umask 077 && mkdir -p "$(dirname "$2")" && cp -- "$1" "$2" && sync "$2"', 'keep-keys', keysPath, path];
    return [
      {
        id: 'kept-keys/copy',
        host: host.name,
        title: `copy ${keysPath} to ${path}`,
        action: { kind: 'command', argv, check: ['cmp', '-s', keysPath, path], timeoutSeconds: 60 },
        warning: `the keys of the Secrets in your etcd stay in ${path}; trivet reset --delete-backups deletes them`,
      },
    ];
  },
};
