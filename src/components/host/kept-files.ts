/** Keeps what the user had in /etc/kubernetes before kubeadm: a CA, encryption keys, an audit policy. Reset restores it. */

import type { Host } from '../../model/host.ts';
import { completedMarker, receiptDirectory, receiptPath } from '../../model/receipt.ts';
import type { Step } from '../../model/step.ts';
import { undoScript } from '../undo.ts';

/** Beside the originals of single files, and deleted with the receipt. */
export const keptKubernetesFiles = `${receiptDirectory}/originals/kubernetes`;
const kept = keptKubernetesFiles;

/** trivet has written into /etc/kubernetes already: the receipt is older than every change. */
const begun = `grep -qsE '"component":"(first-master|join-masters|join-workers)"' ${receiptPath}`;

/** Must precede everything that writes into /etc/kubernetes: the undo of kubeadm deletes the files with kubeadm's names, such as a CA. */
export function keepUsersFiles(host: Host): Step {
  return {
    id: 'machine/kubernetes-files',
    host: host.name,
    title: 'keep a copy of the files in /etc/kubernetes',
    action: {
      kind: 'command',
      argv: [
        'sh',
        '-ec',
        `umask 077; rm -rf ${kept}.new; mkdir -p ${receiptDirectory}/originals; cp -aT /etc/kubernetes ${kept}.new; sync -f ${kept}.new; mv -T ${kept}.new ${kept}`,
        'keep-files',
      ],
      // On a host that a former version of trivet set up, they are kubeadm's.
      check: [
        'sh',
        '-c',
        `test ! -d /etc/kubernetes || test -d ${kept} || test -e ${completedMarker} || test -e /etc/kubernetes/kubelet.conf || ${begun}`,
      ],
      timeoutSeconds: 60,
      hint: 'ls -lR /etc/kubernetes; df -h /var/lib',
    },
    undo: restoreUsersFiles,
  };
}

/** Restores only what is missing. The copy stays until the receipt is deleted: reset repeats every undo, also that of kubeadm. */
export const restoreUsersFiles = undoScript(
  `if [ -d ${kept} ]; then mkdir -p /etc/kubernetes; cp -an ${kept}/. /etc/kubernetes; fi`,
  `[ ! -d ${kept} ] || (cd ${kept} && find .) | while IFS= read -r path; do [ -e "/etc/kubernetes/$path" ] || [ -L "/etc/kubernetes/$path" ] || echo "/etc/kubernetes/$path is not restored"; done`,
);
