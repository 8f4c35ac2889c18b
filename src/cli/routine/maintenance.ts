/** Implements trivet maintenance, fence, stop and start. */

import type { Cluster } from '../../model/cluster.ts';
import { Failure } from '../../model/failure.ts';
import type { Host } from '../../model/host.ts';
import { timeOf } from '../../model/text.ts';
import { decideFence } from '../../operations/fence/decide.ts';
import { decideMaintenance, decideReturn } from '../../operations/maintenance/decide.ts';
import { decideStart, decideStop, type Expiry, type StopRequest } from '../../operations/maintenance/decide-power.ts';
import type { RunOptions } from '../change-cluster.ts';
import { type Change, changeCluster, type Shown } from '../change-cluster.ts';

export interface LeaveOptions extends RunOptions {
  readonly drainTimeout: number;
  readonly allowDowntime?: boolean;
}

type ReturnOptions = RunOptions & { readonly timeout: number };

/** `lines`: the result for people. */
function reporting<Outcome>(lines: (decision: Shown<Outcome>, changed: number) => readonly string[]): Change<Outcome>['report'] {
  return (decision, { changed, seconds, skipped }, { logFile: log }) => ({
    text: `${lines(decision, changed).join('\n')}\n`,
    json: { cluster: decision.cluster.name, changed, seconds, skipped, log },
  });
}

export async function maintenanceStart(host: string, options: LeaveOptions): Promise<void> {
  await changeCluster<Host>(options, {
    command: 'maintenance',
    bundle: false,
    decide: (session) =>
      decideMaintenance(session, { host, drainSeconds: options.drainTimeout, allowDowntime: options.allowDowntime ?? false }),
    present: ({ outcome: { name } }) => ({ question: `Take ${name} out of service?`, whyEmpty: `${name} is in maintenance` }),
    report: reporting(({ outcome: { name } }) => [
      `${name} is in maintenance: you can switch it off, and Kubernetes does not start when it boots`,
      `next: trivet maintenance end ${name}`,
    ]),
  });
}

export async function maintenanceEnd(hosts: readonly string[], options: ReturnOptions): Promise<void> {
  await changeCluster<readonly Host[]>(options, {
    command: 'maintenance',
    bundle: false,
    decide: (session) => decideReturn(session, { hosts, returnSeconds: options.timeout }),
    present: () => ({
      question: `Put ${hosts.join(', ')} back in service?`,
      whyEmpty: `${hosts.join(', ')}: not in maintenance`,
      shows: 'explanation',
    }),
    report: reporting(({ outcome }) => outcome.map(({ name }) => `${name} is in service`)),
  });
}

export async function fenceHost(host: string, options: RunOptions): Promise<void> {
  await changeCluster<Host>(options, {
    command: 'fence',
    bundle: false,
    decide: (session) => decideFence(session, host),
    present: ({ outcome: { name } }) => ({
      explanation: `No host reaches ${name}, but only you can know that it is off. If it still writes to a shared volume, that gets two writers.\n`,
      question: `Is ${name} off, and shall its pods start elsewhere?`,
      whyEmpty: `${name} is fenced`,
    }),
    report: reporting(({ outcome: { name } }) => [
      `${name} is fenced: its pods and volumes are free, and it returns by itself after its next boot`,
      'next: trivet status',
    ]),
  });
}

function leftOut({ skipped = [] }: Cluster): readonly string[] {
  return skipped.length === 0 ? [] : [`left out, as they are off or in maintenance: ${skipped.map(({ name }) => name).join(', ')}`];
}

export async function stopCluster(options: RunOptions & StopRequest): Promise<void> {
  const backup = ({ etcd }: Cluster) =>
    etcd.name === 'foreign' ? 'Back up and stop your own etcd afterwards. Now' : 'After a backup of etcd,';
  await changeCluster<Expiry | undefined>(options, {
    command: 'stop',
    bundle: false,
    decide: (session) => decideStop(session, options),
    present: ({ cluster }) => ({
      explanation: [
        `${backup(cluster)} ALL pods stop, and then the control plane. Nothing starts again until trivet start.`,
        ...leftOut(cluster),
        '',
      ].join('\n'),
      question: `Stop ${cluster.name}${options.powerOff ? ', and power its hosts off' : ''}?`,
      shows: 'explanation',
    }),
    report: reporting(({ cluster, outcome }) => [
      `${cluster.name} is stopped: ${options.powerOff ? 'its hosts shut down in 10 s' : 'you can shut its hosts down'}`,
      ...leftOut(cluster),
      ...(outcome === undefined ? [] : [`its first certificate expires on ${timeOf(outcome.until)}`]),
      'next, once all hosts are on: trivet start',
    ]),
  });
}

export async function startCluster(options: ReturnOptions & { readonly without?: readonly string[] }): Promise<void> {
  await changeCluster<Expiry | undefined>(options, {
    command: 'start',
    bundle: false,
    decide: (session) => decideStart(session, { without: options.without ?? [], returnSeconds: options.timeout }),
    present: ({ cluster }) => ({ question: `Start ${cluster.name}?`, shows: 'explanation' }),
    report: reporting(({ cluster, outcome: expired }) => {
      if (expired === undefined) return [`${cluster.name} runs`, ...leftOut(cluster)];
      const message = `the hosts are started, but the certificate ${expired.name} of ${expired.host} expired on ${timeOf(expired.until)}`;
      throw new Failure('KUBERNETES', message, { remedy: 'trivet certs renew' });
    }),
  });
}
