/** Narrows a receipt of any release to what trivet has created and nobody else uses. See docs/decisions/0046-ownership.md. */

import { undoImages } from '../../components/containerd/images.ts';
import { restoreUsersFiles } from '../../components/host/kept-files.ts';
import { isShared, othersFiles, removeOwnFiles } from '../../components/host/shared-directories.ts';
import { undoKubeadm } from '../../components/kubeadm/kubeadm-undo.ts';
import type { Fact, ReadFact } from '../../model/fact.ts';
import type { Host } from '../../model/host.ts';
import type { ReceiptEntry } from '../../model/receipt.ts';
import type { Undo } from '../../model/step.ts';

/** Returns the entries to undo. Their undo deletes no shared directory as a whole. */
export async function ownEntries(entries: readonly ReceiptEntry[], host: Host, read: ReadFact): Promise<readonly ReceiptEntry[]> {
  return (await unused(entries, host, read)).entries.flatMap((entry): readonly ReceiptEntry[] => {
    const shared = sharedOf(entry);
    if (entry.kind !== 'command' || entry.undo === undefined || shared.length === 0) return [entry];
    const removes = (entry.undo.removes ?? []).filter((path) => !isShared(path));
    // Older, so it is undone afterwards.
    const files = { ...entry, step: `${entry.step}/files`, undo: removeOwnFiles(shared) };
    return [files, { ...entry, undo: { ...entry.undo, removes } }];
  });
}

/** Returns what stays on the host although it is among trivet's things, for the user to read. */
export async function notOwned(all: readonly ReceiptEntry[], host: Host, read: ReadFact): Promise<readonly string[]> {
  const { entries, kept } = await unused(all, host, read);
  const shared = entries.flatMap(sharedOf);
  const recorded = entries.flatMap((entry) => ('path' in entry ? [`${entry.path}/`] : []));
  const others = shared.length === 0 ? [] : await read(host, othersFiles(shared));
  return [...kept, ...others.filter((path) => !recorded.some((own) => own.startsWith(`${path}/`))).sort()];
}

function sharedOf(entry: ReceiptEntry): readonly string[] {
  return entry.kind === 'command' ? (entry.undo?.removes ?? []).filter(isShared) : [];
}

/** Without the links that others have replaced by their programs, and without trivet's containerd if others use it. */
async function unused(all: readonly ReceiptEntry[], host: Host, read: ReadFact) {
  const { programs, containerdUsers } = await read(host, othersUse);
  const replaced = all.flatMap((entry) => (entry.kind === 'link' && programs.includes(entry.path) ? [entry.path] : []));
  const entries = all.filter((entry) => entry.kind !== 'link' || !replaced.includes(entry.path)).map(withCurrentUndo);
  if (containerdUsers.length === 0 || !entries.some(removesContainerd)) return { entries, kept: replaced };
  return { entries: entries.flatMap(withoutContainerd), kept: [...replaced, `containerd (used by ${containerdUsers.join(', ')})`] };
}

/** The scripts that earlier releases have recorded delete and overwrite files of others. */
function withCurrentUndo(entry: ReceiptEntry): ReceiptEntry {
  if (entry.kind !== 'command' || entry.undo === undefined) return entry;
  return { ...entry, undo: currentUndo(entry.step, entry.undo) };
}

function currentUndo(step: string, undo: Undo): Undo {
  if (step === 'machine/kubernetes-files') return restoreUsersFiles;
  const images = 'argv' in undo ? /^ctr -n k8s.io images rm (.*) 2>/.exec(undo.argv[2] ?? '')?.[1] : undefined;
  if (images !== undefined) return undoImages(images.replaceAll("'", '').split(' '));
  if (!undo.removes?.includes('/var/lib/kubelet')) return undo;
  return undoKubeadm({ stackedEtcd: undo.removes.includes('/var/lib/etcd') && !step.startsWith('join-workers/') });
}

function removesContainerd(entry: ReceiptEntry): boolean {
  return sharedOf(entry).includes('/var/lib/containerd');
}

/** Its programs, unit and data stay. Its configuration is for Kubernetes, and may hold the logins of registries. */
function withoutContainerd(entry: ReceiptEntry): readonly ReceiptEntry[] {
  if (entry.kind === 'packages') return [{ ...entry, names: entry.names.filter((name) => name !== 'containerd' && name !== 'runc') }];
  const name = entry.kind === 'service' ? entry.unit : 'path' in entry ? entry.path : '';
  return removesContainerd(entry) || /containerd\.service$|^\/opt\/trivet\/containerd-|\/bin\/(containerd|ctr|runc)$/.test(name)
    ? []
    : [entry];
}

interface OthersUse {
  /** Regular files in the directories where trivet puts links. */
  readonly programs: readonly string[];
  /** Docker, and the namespaces of others that have containers or images. */
  readonly containerdUsers: readonly string[];
}

/** The directories of tasks tell the namespaces while containerd is stopped. */
const othersUse: Fact<OthersUse> = {
  name: 'others-use',
  argv: [
    'sh',
    '-c',
    `find /opt/cni/bin/ /usr/local/bin/ -maxdepth 1 -type f 2> /dev/null
[ ! -e /usr/bin/dockerd ] || echo Docker
if ! spaces=$(timeout 10 ctr --connect-timeout 2s namespaces ls -q 2> /dev/null); then
  ls /var/lib/containerd/io.containerd.runtime.v2.task 2> /dev/null | grep -vx k8s.io
fi
for space in $spaces; do
  [ "$space" = k8s.io ] || [ -z "$(ctr -n "$space" containers ls -q; ctr -n "$space" images ls -q)" ] || echo "$space"
done`,
    'others-use',
  ],
  parse: ({ stdout }) => {
    const lines = stdout.split('\n').filter((line) => line !== '');
    return { programs: lines.filter((line) => line.startsWith('/')), containerdUsers: lines.filter((line) => !line.startsWith('/')) };
  },
};
