/** Compares the encryption configuration of a backup with the one that the apiservers have after its restore. */

import type { LocalBackup } from '../../components/backup/read-backup.ts';
import { keysIn, keysPath, withoutRetired } from '../../components/kubeadm/security/key-file.ts';
import { askKeys } from '../../components/kubeadm/security/key-steps.ts';
import { apiserverManifest, encryptionIn } from '../../components/kubeadm/security/level.ts';
import { lackingKeys, wantedEncryption } from '../../components/settings/encryption.ts';
import type { Cluster } from '../../model/cluster.ts';
import { etcdHosts } from '../../model/cluster.ts';
import type { ReadFact } from '../../model/fact.ts';
import { unlessUnreadable } from '../../model/failure.ts';
import type { Host } from '../../model/host.ts';
import { reveal } from '../../model/secret.ts';
import type { RestoreDecision } from './judge-restore.ts';
import { refused } from './restore-request.ts';

/**
 * Returns a warning with its newline, or ''. Throws RESTORE_REFUSED for new hosts, which get the configuration from the operator's files. That of
 * existing hosts can change only once the cluster works again.
 */
export function unreadableSecrets(
  cluster: Cluster,
  { encryption }: Pick<LocalBackup, 'encryption'>,
  { onto, keepsData }: Pick<RestoreDecision, 'onto' | 'keepsData'>,
): string {
  const [stored, wanted] = [reveal(encryption ?? ''), wantedEncryption(cluster)];
  if (wanted === '' && keysIn(stored)) return '';
  // restore.sh puts the backup's configuration in place of the present one; a user may have given it to adopted apiservers by hand.
  const isReplaced = onto === 'existing' && stored !== '' && (wanted !== '' || cluster.hosts.some(({ adopted }) => adopted));
  const lacking = wanted === undefined || keepsData || isReplaced ? [] : lackingKeys(stored, wanted);
  if (lacking.length === 0) return '';
  const what = `the backup has ${lacking.join(', and ')}, which the encryption configuration of the cluster file lacks`;
  const source = stored === '' ? '' : "; the backup's own configuration is in its files.tar";
  if (onto === 'new') throw refused(what, `add it there${source}: docs/settings.md`);
  return `warning: ${what}. They are unreadable until you add it there, and run trivet up${source}\n`;
}

/** restore.sh brings the keys of a backup, but no flag that makes an apiserver use them. Throws RESTORE_REFUSED. */
export async function refuseKeylessApiservers(
  hosts: readonly Host[],
  { encryption }: Pick<LocalBackup, 'encryption'>,
  read: ReadFact,
): Promise<void> {
  const stored = reveal(encryption ?? '');
  const hasOurKeys = keysIn(stored)?.some(({ generation }) => generation > 0);
  if (!hasOurKeys && lackingKeys(stored, '').length === 0) return;
  const manifests = await Promise.all(hosts.map((host) => read(host, apiserverManifest)));
  const names = hosts.flatMap(({ name }, index) => (manifests[index] && !encryptionIn(manifests[index]) ? name : [])).join(', ');
  if (names === '') return;
  const [first, flags] = hasOurKeys
    ? ['run trivet secrets rotate', `--encryption-provider-config=${keysPath} and --encryption-provider-config-automatic-reload=true`]
    : [
        "apply the configuration from the backup's files.tar by trivet up (docs/settings.md)",
        '--encryption-provider-config and its volume',
      ];
  throw refused(
    `the backup has encrypted Secrets, which the apiservers on ${names} could not read: they have no encryption configuration`,
    `first ${first}. If the cluster does not work, add ${flags} to /etc/kubernetes/manifests/kube-apiserver.yaml there. Then run the same command again`,
  );
}

/** An external etcd keeps its data, whose key may be newer than the backup. Throws RESTORE_REFUSED. */
export async function refuseFormerKeys(cluster: Cluster, { encryption }: Pick<LocalBackup, 'encryption'>, read: ReadFact): Promise<void> {
  const counts = await Promise.all(etcdHosts(cluster).map((host) => unlessUnreadable(askKeys({ cluster, host, read }, 'count'))));
  const used = new Set(counts.flatMap((count) => count?.stdout.match(/\bkey\d+-[0-9a-f]{8}$/gm) ?? []));
  const lacking = [...used].filter((name) => !`${withoutRetired(reveal(encryption ?? ''))}${wantedEncryption(cluster)}`.includes(name));
  if (lacking.length === 0) return;
  throw refused(
    `etcd has Secrets with ${lacking.join(', ')}, which this backup lacks`,
    'use a backup from after the last change of the key: trivet backup list',
  );
}
