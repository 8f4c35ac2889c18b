/** Preflight check: a host has the basic programs that trivet runs there, and its own load balancer is new enough. */

import { getsTools } from '../../../components/tools/installed-tools.ts';
import type { Judge, Problem } from '../../../model/check.ts';
import type { Cluster } from '../../../model/cluster.ts';
import { isMaster, isNode, type Survey, type SurveyedHost } from '../survey.ts';
import { installCommand } from './programs.ts';

const packageOf: Readonly<Record<string, string>> = { awk: 'gawk', find: 'findutils', useradd: 'passwd', cmp: 'diffutils' };
const oldest: Readonly<Record<string, string>> = { nginx: '1.19.5', haproxy: '2.4' };
/** And for certificates; cmp also for the kubelet's settings. */
const forBackups = ['tar', 'gzip', 'cmp'];

export const ownPrograms: Judge<Survey> = ({ cluster, hosts }) =>
  hosts.flatMap((surveyed) =>
    (surveyed.settings?.unusable ?? [])
      .filter(({ path, reason }) => (reason === 'no-program' || reason === 'old-program') && isRun(path, cluster, surveyed))
      .map(({ path }): Problem => ({ severity: 'error', host: surveyed.host.name, ...found(path, surveyed) })),
  );

function isRun(program: string, cluster: Cluster, { host, tools }: SurveyedHost): boolean {
  const isBundled = getsTools(cluster, host, tools);
  const hasEtcd = host.roles.includes('etcd');
  const balancers = cluster.scheme.packages(cluster, host).filter((name) => name in oldest);
  if (program in oldest) return !isBundled && balancers.includes(program);
  if (forBackups.includes(program)) return !isBundled && (isMaster(host) || hasEtcd || (program === 'cmp' && isNode(host)));
  return program !== 'useradd' || hasEtcd || (isBundled && balancers.length > 0);
}

/** Under `programs`, up offers a bundle, which has them. */
function found(program: string, { identity }: SurveyedHost): Pick<Problem, 'check' | 'message' | 'remedy'> {
  if (program in oldest)
    return {
      check: 'programs',
      message: `its ${program} is older than ${oldest[program]}, and would refuse trivet’s settings`,
      remedy: 'update it, or use that of a bundle: remove spec.programs from the cluster file',
    };
  return {
    check: forBackups.includes(program) ? 'programs' : 'no-program',
    message: `${program} is not installed`,
    remedy: installCommand(identity.os, [packageOf[program] ?? program]),
  };
}
