/** Preflight check: a tested operating system, systemd, and the architecture of the bundle. */

import { type Architecture, partsOf } from '../../../model/bundle.ts';
import type { Judge, Problem } from '../../../model/check.ts';
import { belongs, type Survey, type SurveyedHost } from '../survey.ts';

/** By ID in os-release, as in the table of docs/hosts.md: the oldest version that is expected to work. */
const oldest: Readonly<Record<string, number>> = {
  debian: 11,
  ubuntu: 22.04,
  rhel: 8,
  centos: 8,
  rocky: 8,
  almalinux: 8,
  ol: 8,
  anolis: 8,
  openeuler: 22.03,
  kylin: 10,
};

const testedDebian = ['11', '12', '13'];

export const operatingSystem: Judge<Survey> = ({ cluster, hosts }) =>
  hosts.flatMap((surveyed) => [
    ...(belongs(cluster, surveyed.traces) ? [] : system(surveyed)),
    ...selinux(surveyed),
    ...init(surveyed),
    ...architecture(
      surveyed,
      partsOf(cluster.openBundle).map(({ manifest }) => manifest.architecture),
    ),
  ]);

function system({ host, identity: { os } }: SurveyedHost): readonly Problem[] {
  if (os.id === 'debian' && testedDebian.includes(os.version)) return [];
  const name = os.pretty || `${os.id} ${os.version}`.trim() || 'a system that /etc/os-release does not name';
  const isExpected = Number.parseFloat(os.version.replace(/^v/i, '')) >= (oldest[os.id.toLowerCase()] ?? Number.POSITIVE_INFINITY);
  const found = isExpected
    ? {
        message: `${name} is expected to work, but only a stand-in for it is tested`,
        remedy: 'prove it on your hosts afterwards: trivet drill run',
      }
    : {
        message: `${name} is not supported`,
        remedy: `continue at your own risk, or use one of these, or a later one: ${Object.entries(oldest)
          .map((one) => one.join(' '))
          .join(', ')}`,
      };
  return [{ severity: 'warning', host: host.name, check: 'operating-system', ...found }];
}

function selinux({ host, settings }: SurveyedHost): readonly Problem[] {
  if (settings?.selinuxEnforcing !== true) return [];
  return [
    {
      severity: 'warning',
      host: host.name,
      check: 'selinux',
      message:
        'SELinux is enforcing, and stays so: trivet has never been tested with it, and its containerd labels no containers. Continue and watch for denials, or run setenforce 0 first',
      remedy: 'denials: ausearch -m avc -ts recent; to keep it permissive: SELINUX=permissive in /etc/selinux/config',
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

function architecture({ host, identity }: SurveyedHost, bundled: readonly Architecture[]): readonly Problem[] {
  if (identity.architecture !== undefined && (bundled.length === 0 || bundled.includes(identity.architecture))) return [];
  return [
    {
      severity: 'error',
      host: host.name,
      check: 'architecture',
      message: `the architecture is ${identity.kernelMachine || 'unknown'}${bundled.length === 0 ? '' : `, and the bundle is for ${bundled.join(' and ')}`}`,
      remedy:
        identity.architecture === undefined
          ? 'use a host with amd64 or arm64'
          : 'make a bundle for both (trivet bundle create -f FILE --from release --arch amd64,arm64), and name it in spec.bundle',
    },
  ];
}
