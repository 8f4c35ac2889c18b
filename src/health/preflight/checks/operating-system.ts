/** Preflight check: a tested operating system, systemd, and the architecture of the bundle. */

import type { Judge, Problem } from '../../../model/check.ts';
import { type Cluster, nodes } from '../../../model/cluster.ts';
import type { Survey, SurveyedHost } from '../survey.ts';

const tested: Readonly<Record<string, readonly string[]>> = { debian: ['12', '13'] };

export const operatingSystem: Judge<Survey> = ({ cluster, hosts }) =>
  hosts.flatMap((surveyed) => [
    ...system(surveyed),
    ...init(surveyed),
    ...architecture(surveyed, cluster.openBundle?.manifest.architecture),
    ...ownArchitecture(surveyed, cluster),
  ]);

function system({ host, identity: { os } }: SurveyedHost): readonly Problem[] {
  if (tested[os.id]?.includes(os.version)) return [];
  const name = os.pretty || `${os.id} ${os.version}`.trim() || 'an unknown operating system';
  return [
    {
      severity: 'warning',
      host: host.name,
      check: 'operating-system',
      message: `${name} is not tested with trivet`,
      remedy: 'use Debian 12 or 13; or continue at your own risk',
    },
  ];
}

function init({ host, identity }: SurveyedHost): readonly Problem[] {
  if (identity.init === 'systemd') return [];
  return [
    {
      severity: 'error',
      host: host.name,
      check: 'systemd',
      message: `process 1 is ${identity.init || 'unknown'}, not systemd`,
      remedy: 'boot the host with systemd: it runs containerd, the kubelet and keepalived',
    },
  ];
}

function architecture({ host, identity }: SurveyedHost, wanted: 'amd64' | 'arm64' | undefined): readonly Problem[] {
  if (identity.architecture !== undefined && (wanted === undefined || identity.architecture === wanted)) return [];
  return [
    {
      severity: 'error',
      host: host.name,
      check: 'architecture',
      message: `the architecture is ${identity.kernelMachine || 'unknown'}${wanted === undefined ? '' : `, and the bundle is for ${wanted}`}`,
      remedy: 'use a bundle for this architecture (amd64 or arm64); all hosts must have the same one',
    },
  ];
}

/** trivet care is this program, so it runs only where this computer's programs run. */
function ownArchitecture({ host, identity }: SurveyedHost, cluster: Cluster): readonly Problem[] {
  const own = cluster.careExecutable?.architecture;
  if (own === undefined || identity.architecture === undefined || identity.architecture === own) return [];
  if (!nodes(cluster).some(({ name }) => name === host.name)) return [];
  return [
    {
      severity: 'error',
      host: host.name,
      check: 'architecture',
      message: `the architecture is ${identity.architecture}, and this computer, whose trivet is installed on the nodes, has ${own}`,
      remedy: `run trivet on a computer with ${identity.architecture}, or choose a scheme other than local-care`,
    },
  ];
}
