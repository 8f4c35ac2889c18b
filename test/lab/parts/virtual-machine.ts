/** A virtual machine with Debian's own kernel on the switch of a lab. QEMU emulates it where there is no KVM, about ten times slower. */

import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { appendFileSync, existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { cachedImage } from '../../../src/lab/image.ts';
import { maskedUnits, preparationUnit } from '../../../src/lab/image-recipe.ts';
import { labDirectories } from '../../../src/lab/lab-directories.ts';
import type { LabHost } from '../../../src/lab/lab-plan.ts';
import { labSshCommand, waitForSsh } from '../../../src/lab/lab-ssh.ts';
import { connectHost } from '../../../src/lab/network.ts';
import { enterLab, runInLab } from '../../../src/lab/run-in-lab.ts';
import { runTool } from '../../../src/lab/run-tool.ts';
import { emit } from '../on-lab.ts';

/** Plugged in as hosts with their own kernel are. */
export const vmHost: LabHost = { name: 'vm', address: '192.0.2.60', role: 'worker', kind: 'uml' };

/** The last four are for a lab inside it. */
const packages = 'linux-image-cloud-amd64 udev kmod apparmor systemd-resolved systemd-container debootstrap iproute2 nftables'.split(' ');
const network = maskedUnits.filter((unit) => /(networkd|resolved)\./.test(unit)).join(' ');

/** Without the processor's help, /dev/kvm runs only kernels that were built for it. */
const hasKvm = existsSync('/dev/kvm') && /\b(vmx|svm)\b/.test(readFileSync('/proc/cpuinfo', 'utf8'));

const prepare = `cp -a "$1" root; cd root
systemctl -q --root=. disable ${preparationUnit}; systemctl -q --root=. unmask ${network}; systemctl -q --root=. enable ${network}
echo ${vmHost.name} > etc/hostname; echo '127.0.0.1 localhost' > etc/hosts; tr -d - < /proc/sys/kernel/random/uuid > etc/machine-id
printf '%s\\n' [Match] Type=ether Driver=virtio_net [Network] Address=${vmHost.address}/24 Gateway=192.0.2.1 DNS=192.0.2.1 > etc/systemd/network/lab.network
ln -sf /run/systemd/resolve/stub-resolv.conf etc/resolv.conf
ssh-keygen -q -t ed25519 -N '' -f etc/ssh/ssh_host_ed25519_key
install -D -m 600 "$2.pub" root/.ssh/authorized_keys
shift 2
while [ $# -gt 0 ]; do mkdir -p ".$(dirname "$1")"; cp -aT "$2" ".$1"; shift 2; done
mke2fs -q -t ext4 -d . ../disk 60G`;

/** The kernel takes the processor's counter for faster than it is, so all of its clocks run slower. */
function slowClocks(factor: number): string {
  const megahertz = Number(/^cpu MHz\s*: (.*)/m.exec(readFileSync('/proc/cpuinfo', 'utf8'))?.[1]);
  return hasKvm || factor === 1 ? '' : ` tsc=reliable tsc_early_khz=${Math.round(megahertz * 1000 * factor)}`;
}

/** `files`: of this computer, by their path in the machine. `slower`: if it is emulated, one of its seconds takes so many. */
export async function virtualMachine(
  lab: string,
  directory: string,
  files: Readonly<Record<string, string>>,
  { cores = 1, slower = 1, hasWatchdog = false } = {},
) {
  await runTool(['sh', '-c', 'command -v qemu-system-x86_64 || apt-get install -y --no-install-recommends qemu-system-x86']);
  const image = await cachedImage({ release: 'trixie', packages }, { emit });
  const { key, knownHosts } = labDirectories(lab);
  await runTool(['sh', '-ec', prepare, 'prepare', image, key, ...Object.entries(files).flat()], { cwd: directory });
  appendFileSync(knownHosts, `${vmHost.address} ${readFileSync(join(directory, 'root/etc/ssh/ssh_host_ed25519_key.pub'), 'utf8')}`);
  await connectHost(lab, vmHost);
  const qemu = [
    ...`setpriv --pdeathsig KILL qemu-system-x86_64 -accel ${hasKvm ? 'kvm' : 'tcg'} -cpu Westmere -smp ${cores} -m 6G`.split(' '),
    ...'-display none -serial file:console -drive file=disk,format=raw,if=virtio -device virtio-rng-pci'.split(' '),
    ...(hasWatchdog ? ['-device', 'i6300esb'] : []),
    ...['-nic', `tap,ifname=${vmHost.name},script=no,downscript=no,model=virtio-net-pci`],
    ...[
      '-kernel',
      'root/vmlinuz',
      '-initrd',
      'root/initrd.img',
      '-append',
      `root=/dev/vda rw console=ttyS0 mitigations=off init_on_alloc=0${slowClocks(slower)}`,
    ],
  ];
  let running: ReturnType<typeof spawn> | undefined;
  return {
    async powerOn() {
      const [program = '', ...args] = enterLab(lab, qemu);
      running = spawn(program, args, { cwd: directory, stdio: ['ignore', 'ignore', 'inherit'] });
      await waitForSsh(lab, vmHost, { deadlineSeconds: 600 });
    },
    /** What its kernel has not written to the disk is lost. */
    async powerOff() {
      if (running?.kill('SIGKILL')) await once(running, 'exit');
    },
    async run(command: string) {
      const { code, stdout, stderr } = await runInLab(lab, labSshCommand(lab, vmHost, [command]), { timeoutSeconds: 1800 });
      if (code !== 0) throw new Error(`${command}: exit ${code}: ${stdout}${stderr}`);
      return stdout.trim();
    },
  };
}
