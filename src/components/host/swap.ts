/** What turns swap on at boot, and the commands that keep it off. */

const services = ['zramswap', 'zram-config', 'dphys-swapfile'];

/** Shell command: prints the files and services that turn swap on at boot. A swap partition that systemd finds by its GPT type has none. */
export const swapAtBoot = `grep -sE '^[^#]+[[:space:]]swap[[:space:]]' /etc/fstab | grep -qv noauto && echo /etc/fstab
for file in /etc/systemd/zram-generator.conf /usr/lib/systemd/zram-generator.conf; do
  [ -e $file ] || continue
  grep -q '^[[]zram' $file && echo $file
  break
done
for file in /etc/systemd/system/*.swap; do [ -f "$file" ] && systemctl -q is-enabled "\${file##*/}" && echo "$file"; done
for unit in ${services.join(' ')}; do systemctl -q is-enabled $unit && echo $unit.service; done`;

/** Returns one command line that turns swap off, now and at boot. `sources`: printed by swapAtBoot. */
export function withoutSwap(sources: readonly string[]): string {
  const commands = sources.map((source) => {
    if (source === '/etc/fstab') return "sed -i '/\\sswap\\s/s/^/#/' /etc/fstab";
    // An empty file in /etc replaces the one of the distribution.
    if (source.endsWith('zram-generator.conf')) return ': > /etc/systemd/zram-generator.conf';
    return `systemctl disable --now ${source.slice(source.lastIndexOf('/') + 1)}`;
  });
  const bySystemd = "systemctl mask $(systemctl list-units --plain --no-legend --type=swap | cut -d ' ' -f 1)";
  return [...(commands.length === 0 ? [bySystemd] : [...new Set(commands)]), 'swapoff -a'].join('; ');
}
