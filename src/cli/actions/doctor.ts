/** Implements trivet doctor: every health check, with an explanation of each finding, and the safe fixes. */

import { setTimeout as delay } from 'node:timers/promises';
import { clusterChecks, doctorChecks, securityChecks } from '../../health/checks.ts';
import { clusterFacts } from '../../health/cluster-facts.ts';
import { notCreated } from '../../health/not-created.ts';
import { productionChecks } from '../../health/production/production.ts';
import { causesFirst, isHalting, unfinished } from '../../health/unfinished.ts';
import { runChecks } from '../../model/check.ts';
import { Failure } from '../../model/failure.ts';
import { decideFix } from '../../operations/fix/decide.ts';
import { accessFromHere } from '../../operations/kubeconfig/access-check.ts';
import { changeCluster, type RunOptions } from '../change-cluster.ts';
import { type Diagnosis, doctorExitCode, doctorJson, doctorText, lastingAfter } from '../doctor-text.ts';
import { fitTerminal } from '../fit-terminal.ts';
import { printResult } from '../print-result.ts';
import { type Session, withCluster } from '../with-cluster.ts';

export interface DoctorOptions extends RunOptions {
  readonly security?: boolean;
  readonly production?: boolean;
  readonly fix?: boolean;
}

export async function doctor({ fix: fixes = false, security, production, ...options }: DoctorOptions): Promise<void> {
  if (fixes && security)
    throw new Failure('USAGE', '--fix changes no security setting', { remedy: 'set spec.security, and run trivet up' });
  if (production && (fixes || security))
    throw new Failure('USAGE', `--production does not go with ${fixes ? '--fix' : '--security'}`, { remedy: 'run one after the other' });
  if (fixes) return fixCluster(options);
  await withCluster(options, { bundle: false, finds: true, everyHost: true }, async (session) => {
    const found = await diagnose(session, production ? productionChecks : security ? securityChecks : [...doctorChecks, accessFromHere]);
    await printResult(options.output, {
      data: doctorJson(found),
      text: () =>
        fitTerminal(
          doctorText(found, production ? 'has all that --production checks' : undefined) + (security ? examined : ''),
          process.stdout,
        ),
    });
    process.exitCode = doctorExitCode(found.problems);
  });
}

const examined = `  checked on the hosts of the cluster file: the automated rules of the CIS Kubernetes Benchmark 1.12, Pod Security, the Secrets in etcd, NetworkPolicies
  the manual rules, and what is not protected: docs/security.md
`;

async function fixCluster(options: RunOptions): Promise<void> {
  let found: Diagnosis | undefined;
  await changeCluster(options, {
    command: 'doctor',
    bundle: false,
    finds: true,
    decide: async (session) => {
      found = await diagnose(session);
      return decideFix(session, found.problems);
    },
    present: ({ outcome: { leftAlone } }) => ({
      explanation: leftAlone.map(({ host, reason }) => `${host.name} ${reason}, so it is left alone: trivet up joins it again\n`).join(''),
      question: 'Apply these fixes?',
      whyEmpty: 'doctor has found nothing that it can fix',
    }),
    report: async (_, { changed }, session) => {
      const left = found?.problems.every(({ fix }) => fix === undefined) ? found : await diagnose(session);
      process.exitCode = doctorExitCode(left.problems);
      return { text: `${changed} fixed\n\n${doctorText(left)}`, json: { fixed: changed, ...doctorJson(left) } };
    },
  });
}

/** Repeats the checks after errors: a host that is busy for a moment is not a failure. */
export async function diagnose(
  { cluster, reader, signal }: Pick<Session, 'cluster' | 'reader' | 'signal'>,
  wanted = doctorChecks,
): Promise<Diagnosis> {
  const begun = performance.now();
  // Half a control plane lets the other checks wait for minutes, and explains what they would find.
  const halted = (await unfinished.run({ cluster, hosts: cluster.hosts, read: reader() })).some(isHalting);
  const checks = halted ? [unfinished, ...clusterChecks] : wanted;
  const look = async (): Promise<Diagnosis['problems']> => {
    const input = { cluster, hosts: cluster.hosts, read: reader() };
    const [found, facts] = await Promise.all([runChecks(checks, input), clusterFacts(input)]);
    const missing = found.some(({ check }) => check === unfinished.name) ? undefined : await notCreated(cluster, facts, input.read);
    return missing === undefined ? causesFirst(found) : [missing];
  };
  const problems = halted ? await look() : await lastingAfter(look, (ms) => delay(ms, undefined, { signal }));
  return {
    cluster: cluster.name,
    problems,
    checks: checks.length,
    hosts: cluster.hosts.length,
    seconds: Math.round(performance.now() - begun) / 1000,
  };
}
