/** Programs that real hosts bring along and that get in the way of installers: `trivet lab up --with`. extras.sh sets them up. */

import { hostScript } from '../local/host-script.ts';
import { Failure } from '../model/failure.ts';
import { gatewayOf, type LabHost, labNetwork } from './lab-plan.ts';
import { labSshCommand } from './lab-ssh.ts';
import { runInLab } from './run-in-lab.ts';

/** With their Debian packages, in the order in which they are set up. */
const packagesOf: Readonly<Record<string, readonly string[]>> = {
  networkd: [],
  'network-manager': ['network-manager'],
  'cloud-init': ['cloud-init'],
  resolved: ['systemd-resolved'],
  dnsmasq: ['dnsmasq'],
  docker: ['docker.io', 'docker-cli'],
  ufw: ['ufw'],
  firewalld: ['firewalld'],
  // Last, so that it is still at work when lab up ends.
  'unattended-upgrades': ['unattended-upgrades'],
};

const rivals = [
  ['networkd', 'network-manager'],
  ['resolved', 'dnsmasq'],
  ['ufw', 'firewalld'],
] as const;

/** Returns the names in the order of their setup. Throws USAGE for an unknown one, and for two that do the same job. */
export function checkExtras(names: readonly string[]): readonly string[] {
  const known = Object.keys(packagesOf);
  const unknown = names.find((name) => !known.includes(name));
  if (unknown !== undefined) {
    throw new Failure('USAGE', `--with does not know ${unknown}`, {
      remedy: `choose from ${known.join(', ')}; or only install a Debian package: --package ${unknown}`,
    });
  }
  const both = rivals.find((pair) => pair.every((name) => names.includes(name)));
  if (both !== undefined) {
    throw new Failure('USAGE', `${both.join(' and ')} cannot run on the same host`, { remedy: 'choose one of them for each lab' });
  }
  return known.filter((name) => names.includes(name));
}

export function packagesOfExtras(names: readonly string[]): readonly string[] {
  return names.flatMap((name) => packagesOf[name] ?? []);
}

/** The host must be reachable. Skips what is set up already. Throws LAB. */
export async function setUpExtras(lab: string, host: LabHost, names: readonly string[], signal: AbortSignal | undefined): Promise<void> {
  if (names.length === 0) return;
  const argv = labSshCommand(lab, host, ['sh', '-s', `${host.address}/${labNetwork.prefixLength}`, gatewayOf(host), ...names]);
  const { code, stderr } = await runInLab(lab, argv, {
    stdin: hostScript('lab/extras.sh'),
    timeoutSeconds: 600,
    ...(signal && { signal }),
  });
  if (code === 0) return;
  throw new Failure('LAB', `cannot set up ${names.join(', ')} on ${host.name}`, {
    host: host.name,
    findings: stderr.trim().split('\n').slice(-8),
    remedy: `see why: trivet lab ssh --name ${lab} ${host.name} -- journalctl -n 50; then run the same command again`,
  });
}
