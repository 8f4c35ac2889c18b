/** Preflight check: no two hosts are clones of one virtual machine. */

import type { Judge, Problem } from '../../../model/check.ts';
import type { Survey, SurveyedHost } from '../survey.ts';

export const duplicates: Judge<Survey> = ({ hosts }) => [
  ...shared(hosts, ({ identity }) => [identity.hostname]).map(
    // Nodes get their names from the cluster file.
    ({ value, hosts }): Problem => ({
      severity: 'warning',
      check: 'duplicate-host-names',
      message: `${hosts.join(', ')} have the same host name ${value}: prompts and logs cannot be told apart`,
      remedy: `name them as their nodes, for example on ${hosts[0]}: hostnamectl set-hostname ${hosts[0]}`,
    }),
  ),
  ...hosts.flatMap((surveyed) => hasOtherName(surveyed, hosts)),
  ...shared(hosts, ({ identity }) => [identity.machineId]).map(
    ({ value, hosts }): Problem => ({
      severity: 'error',
      check: 'duplicate-machine-ids',
      message: `${hosts.join(', ')} have the same machine id ${value}: they are clones`,
      remedy: 'on all but one: rm -f /etc/machine-id /var/lib/dbus/machine-id && systemd-machine-id-setup, then reboot',
    }),
  ),
  // Containers share both with their host.
  ...shared(hosts.filter(isNotContainer), ({ identity }) => [identity.productUuid]).map(
    ({ value, hosts }): Problem => ({
      severity: 'warning',
      check: 'duplicate-product-uuids',
      message: `${hosts.join(', ')} have the same product UUID ${value}`,
      remedy: 'set a UUID for each virtual machine; ignore this on boards that share one by design',
    }),
  ),
  ...shared(hosts.filter(isNotContainer), ({ network }) => [...new Set(network?.macs.values())]).map(
    ({ value, hosts }): Problem => ({
      severity: 'error',
      check: 'duplicate-macs',
      message: `${hosts.join(', ')} have the same MAC address ${value}`,
      remedy: 'set a MAC address for each network card in the definition of the virtual machine',
    }),
  ),
  ...shared(hosts, ({ network }) => network?.addresses.filter((address) => isHostAddress(address, hosts)) ?? []).map(
    ({ value, hosts }): Problem => ({
      severity: 'error',
      check: 'duplicate-addresses',
      message: `${hosts.join(', ')} have the same address ${value}`,
      remedy: 'give each host an address of its own',
    }),
  ),
];

function isNotContainer({ identity }: SurveyedHost): boolean {
  return !identity.insideContainer;
}

/** Bridges of container engines have the same address everywhere. Only the addresses of the cluster file must be unique. */
function isHostAddress(address: string, hosts: readonly SurveyedHost[]): boolean {
  return hosts.some(({ host }) => host.internalAddress === address || host.address === address);
}

function hasOtherName({ host, identity }: SurveyedHost, hosts: readonly SurveyedHost[]): readonly Problem[] {
  const other = hosts.find((surveyed) => surveyed.host.name === identity.hostname);
  if (other === undefined || other.host.name === host.name || other.identity.hostname === identity.hostname) return [];
  return [
    {
      severity: 'error',
      host: host.name,
      check: 'mixed-up-addresses',
      message: `the host name is ${identity.hostname}, which is another host in the cluster file`,
      remedy: `check whether two addresses in the cluster file are swapped; if not, give ${other.host.address} another name than ${other.host.name} (with trivet join: NAME=${other.host.address})`,
    },
  ];
}

function shared(
  hosts: readonly SurveyedHost[],
  values: (surveyed: SurveyedHost) => readonly string[],
): readonly { readonly value: string; readonly hosts: readonly string[] }[] {
  const names = new Map<string, string[]>();
  for (const surveyed of hosts) {
    for (const value of values(surveyed)) if (value !== '') names.set(value, [...(names.get(value) ?? []), surveyed.host.name]);
  }
  return [...names].filter(([, hosts]) => hosts.length > 1).map(([value, hosts]) => ({ value, hosts }));
}
