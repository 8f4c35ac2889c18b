/** Patches that kubeadm applies to a host's static pods and kubelet. */

export const patchesDirectory = '/etc/trivet/kubeadm-patches';

/** kubeadm takes the target and the patch type from the name. */
export const apiserverPatchPath = `${patchesDirectory}/kube-apiserver0+json.json`;
export const livenessPatchPath = `${patchesDirectory}/kube-apiserver1+json.json`;
export const reservationPatchPath = `${patchesDirectory}/kubeletconfiguration0+merge.json`;

/** A JSON patch, because a strategic merge would replace the whole argument list, and extraArgs apply to all control-plane nodes. */
export function bindAddressPatch(address: string): string {
  return `${JSON.stringify([{ op: 'add', path: '/spec/containers/0/command/-', value: `--bind-address=${address}` }], null, 2)}\n`;
}
