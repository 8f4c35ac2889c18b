/** Replaces trivet's files on a running cluster by those of a guide, and restores them. */

import { readdir } from 'node:fs/promises';
import { join } from 'node:path';
import { defaultBundlePath } from '../../src/bundle/bundle-paths.ts';
import { type Lab, requireHost } from '../../src/lab/lab-file.ts';
import { labNetwork } from '../../src/lab/lab-plan.ts';
import { labSshCommand } from '../../src/lab/lab-ssh.ts';
import { runInLab } from '../../src/lab/run-in-lab.ts';
import { runLocal } from '../../src/local/run-local.ts';
import { type BalancerGuide, type GuideVariant, guideBalancer, guideKeepalived, type KeepalivedGuide } from './guide-files.ts';
import { masterNames, onMachine } from './on-machine.ts';

const saved = '/root/bench-keepalived';
const config = '/etc/keepalived/keepalived.conf';
const dropIn = '/etc/systemd/system/keepalived.service.d/10-trivet.conf';
const unit = '/etc/systemd/system/bench-guide.service';

/** Reports whether this computer has the required programs. */
export async function guideAvailable(variant: GuideVariant): Promise<boolean> {
  return variant !== 'kube-vip' || (await kubeVipPath()) !== undefined;
}

/** Disables trivet's services and enables those of the guide. All hosts must be on. */
export async function installGuide(lab: Lab, variant: GuideVariant): Promise<void> {
  switch (variant) {
    case 'b-haproxy':
    case 'b-nginx':
      return installBalancer(lab, variant);
    case 'kube-vip':
      return installKubeVip(lab);
    default:
      return installKeepalived(lab, variant);
  }
}

/** Restores trivet's files and units. All hosts must be on. */
export async function restoreOwn(lab: Lab): Promise<void> {
  const script = `set -eu
if [ -e ${unit} ]; then systemctl disable --now bench-guide; rm -f ${unit}; ip address del ${labNetwork.vip}/32 dev eth0 2> /dev/null || true; fi
if systemctl cat trivet-balancer > /dev/null 2>&1; then systemctl enable --now trivet-balancer; fi
[ -e ${saved}/complete ] || exit 0
systemctl stop keepalived
cp -p ${saved}/keepalived.conf ${config}; cp -p ${saved}/10-trivet.conf ${dropIn}
systemctl daemon-reload; systemctl enable --now trivet-vip-watch; systemctl enable keepalived; systemctl restart keepalived
if [ -e /root/bench-psmisc ]; then dpkg --purge psmisc; fi
rm -rf ${saved} /root/bench-psmisc`;
  for (const { name } of lab.machines) await onMachine(lab, name, script);
}

async function installKeepalived(lab: Lab, variant: KeepalivedGuide): Promise<void> {
  for (const machine of masterNames(lab)) {
    if (variant !== 'a') await installKillall(lab, machine);
    await onMachine(
      lab,
      machine,
      `${setAside}rm -f ${dropIn}; cat > ${config}; systemctl daemon-reload; systemctl enable keepalived`,
      await guideKeepalived(variant, machine),
    );
  }
  await Promise.all(masterNames(lab).map((machine) => onMachine(lab, machine, 'systemctl start keepalived')));
}

const setAside = `set -eu
if [ ! -e ${saved}/complete ]; then mkdir -p ${saved}; cp -p ${config} ${dropIn} ${saved}/; : > ${saved}/complete; fi
systemctl stop keepalived; systemctl disable --now trivet-vip-watch
`;

async function installBalancer(lab: Lab, variant: BalancerGuide): Promise<void> {
  const text = await guideBalancer(variant);
  const command =
    variant === 'b-haproxy'
      ? '/usr/sbin/haproxy -db -f /root/bench-guide.conf'
      : "/usr/sbin/nginx -c /root/bench-guide.conf -g 'daemon off;'";
  for (const { name } of lab.machines) {
    await onMachine(
      lab,
      name,
      `set -eu; cat > /root/bench-guide.conf\n${unitScript(command)}systemctl disable --now trivet-balancer; systemctl enable --now bench-guide`,
      text,
    );
  }
}

/** Installs a unit that also starts at boot, like that of the document. */
function unitScript(command: string): string {
  return `cat > ${unit} <<'UNIT'
[Unit]
After=network-online.target
[Service]
ExecStart=${command}
Restart=always
RestartSec=1
[Install]
WantedBy=multi-user.target
UNIT
systemctl daemon-reload
`;
}

async function kubeVipPath(): Promise<string | undefined> {
  const found = await runLocal(['sh', '-c', 'command -v kube-vip']);
  return found.code === 0 ? found.stdout.trim() : undefined;
}

async function installKubeVip(lab: Lab): Promise<void> {
  const path = await kubeVipPath();
  if (path === undefined) throw new Error('there is no kube-vip on PATH');
  const environment = [
    'vip_arp=true',
    'vip_interface=eth0',
    'port=6443',
    'vip_subnet=32',
    'vip_cidr=32',
    'cp_enable=true',
    'cp_namespace=kube-system',
    'svc_enable=false',
    'vip_leaderelection=true',
    'vip_leaseduration=15',
    'vip_renewdeadline=10',
    'vip_retryperiod=2',
    `address=${labNetwork.vip}`,
  ];
  const command = `/usr/bin/env ${environment.join(' ')} vip_nodename=%H /root/kube-vip manager --k8sConfigPath /root/kube-vip.conf`;
  for (const machine of masterNames(lab)) {
    const { address } = requireHost(lab, machine);
    await copyTo(lab, machine, path, 'cat > /root/kube-vip; chmod 755 /root/kube-vip');
    const access = `sed 's|server: .*|server: https://${address}:6443|' /etc/kubernetes/admin.conf > /root/kube-vip.conf`;
    await onMachine(lab, machine, `${setAside}systemctl disable keepalived; ${access}\n${unitScript(command)}systemctl enable bench-guide`);
  }
  await Promise.all(masterNames(lab).map((machine) => onMachine(lab, machine, 'systemctl start bench-guide')));
}

/** Installs it from the bundle, as the hosts cannot reach a mirror. */
async function installKillall(lab: Lab, machine: string): Promise<void> {
  const directory = join(lab.bundle ?? defaultBundlePath(), 'packages', lab.release);
  const deb = (await readdir(directory)).find((name) => name.startsWith('psmisc_'));
  if (deb === undefined) throw new Error(`the bundle has no psmisc in ${directory}`);
  const install =
    'command -v killall > /dev/null && exit 0; cat > /tmp/psmisc.deb; dpkg -i /tmp/psmisc.deb; rm /tmp/psmisc.deb; : > /root/bench-psmisc';
  await copyTo(lab, machine, join(directory, deb), install);
}

/** Runs a script on the host with a local file as its input. */
async function copyTo(lab: Lab, machine: string, path: string, script: string): Promise<void> {
  const ssh = labSshCommand(lab.name, requireHost(lab, machine), [`set -eu; ${script}`]);
  const result = await runInLab(lab.name, ['sh', '-c', 'exec "$@" < "$0"', path, ...ssh], { timeoutSeconds: 120 });
  if (result.code !== 0) throw new Error(`${path} could not be copied to ${machine}: ${result.stderr.trim()}`);
}
