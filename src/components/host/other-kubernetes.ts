/** Distributions of Kubernetes that keep their files elsewhere than kubeadm, and the commands that remove them. */

const removals: Readonly<Record<string, string>> = {
  k3s: 'k3s-uninstall.sh',
  'k3s-agent': 'k3s-agent-uninstall.sh',
  'rke2-server': 'rke2-uninstall.sh',
  'rke2-agent': 'rke2-uninstall.sh',
  k0scontroller: 'k0s stop; k0s reset',
  k0sworker: 'k0s stop; k0s reset',
  'snap.microk8s.daemon-kubelite': 'snap remove --purge microk8s',
  'snap.k8s.kubelet': 'snap remove --purge k8s',
};

/** Shell command: prints their units that run, or start at boot. The test for the file saves a systemctl for each on most hosts. */
export const otherKubernetesUnits = `for unit in ${Object.keys(removals).join(' ')}; do
  for directory in /etc/systemd/system /usr/local/lib/systemd/system /usr/lib/systemd/system; do
    [ -e $directory/$unit.service ] && { systemctl -q is-enabled $unit || systemctl -q is-active $unit; } && echo $unit && break
  done
done`;

/** `unit`: printed by otherKubernetesUnits. */
export function removalOf(unit: string): string {
  return removals[unit] ?? `systemctl disable --now ${unit}`;
}
