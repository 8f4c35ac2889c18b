/** Implements trivet reboot. */

import { type ClientOptions, readBudgets, watchClients } from '../../drill/monitor/client-watch.ts';
import type { Monitored } from '../../drill/monitor/monitor.ts';
import { Failure } from '../../model/failure.ts';
import type { Host } from '../../model/host.ts';
import type { RunWatch } from '../../model/operation.ts';
import { Secret } from '../../model/secret.ts';
import { plural } from '../../model/text.ts';
import { decideReboot, type RebootOutcome } from '../../operations/maintenance/decide.ts';
import { surveyHosts } from '../../operations/maintenance/survey-hosts.ts';
import { changeCluster } from '../change-cluster.ts';
import { monitorContext } from '../upgrade/upgrade-clients.ts';
import { clientsJson, clientsText, lostWritesFailure } from '../upgrade/upgrade-report.ts';
import type { Session } from '../with-cluster.ts';
import type { LeaveOptions } from './maintenance.ts';

interface RebootOptions extends LeaveOptions, ClientOptions {
  readonly run?: string;
  readonly ifRequired?: boolean;
  readonly timeout: number;
  readonly workersAtOnce?: number;
}

const names = (hosts: readonly Host[]): readonly string[] => hosts.map(({ name }) => name);

export async function reboot(hosts: readonly string[], options: RebootOptions): Promise<void> {
  const {
    run = '',
    ifRequired = false,
    allowDowntime = false,
    drainTimeout: drainSeconds,
    timeout: returnSeconds,
    workersAtOnce: atOnce,
  } = options;
  if (options.run?.trim() === '') throw new Failure('USAGE', '--run is empty', { remedy: 'name a command, or leave the flag out' });
  const given = readBudgets(options);
  let monitored: Monitored | undefined;

  const watch = async (session: Session, { order, downtime }: RebootOutcome): Promise<RunWatch> => {
    const budgets = new Map([...(downtime ? [] : ['new-connections', 'writes']).map((name) => [name, 10_000] as const), ...given]);
    const stops = { code: 'REBOOT_BUDGET', back: 'trivet maintenance end HOST' } as const;
    const measured = (result: Monitored) => {
      monitored = result;
    };
    return watchClients(monitorContext(session), { title: 'reboot', budgets, stopping: order, stops, measured });
  };

  await changeCluster(options, {
    command: 'reboot',
    bundle: false,
    direct: options.clients && !options.dryRun,
    decide: (session) =>
      decideReboot(session, { hosts, command: new Secret(run), ifRequired, allowDowntime, drainSeconds, returnSeconds, atOnce }),
    present: ({ cluster, outcome }) => {
      const { order, done, downtime, drains } = outcome;
      const question = `Reboot ${plural(order.length, 'host')} of ${cluster.name}?`;
      if (order.length === 0) return { question: 'Complete the reboot?', whyEmpty: 'no host requires a reboot' };
      const acts = [
        ...(drains ? ['is drained'] : []),
        ...(run === '' ? [] : ['runs your command']),
        ifRequired && run !== '' ? 'reboots if that is required' : 'reboots',
      ];
      const lines = [
        ...(done.length === 0 ? [] : [`An interrupted reboot continues. Done: ${names(done).join(', ')}`]),
        `In this order: ${names(order).join(', ')}`,
        `Each host ${acts.join(', ')}, and must be healthy and back in service before the next.`,
        ...(!drains ? ['Its pods stop with it, whatever their disruption budgets say.'] : []),
        ...(downtime ? ['The API is down while a host without a spare reboots.'] : []),
      ];
      const watched = options.clients && { watch: (session: Session) => watch({ ...session, cluster }, outcome) };
      return { question, shows: 'explanation', explanation: `${lines.join('\n')}\n`, ...watched };
    },
    report: async ({ cluster, outcome: { order, before } }, { seconds }, session) => {
      const lost = monitored && lostWritesFailure(monitored, 'REBOOT_LOST_WRITES', 'the hosts are rebooted');
      if (lost !== undefined) throw lost;
      const after = await surveyHosts(cluster, [], session.reader());
      const rebooted = names(order.filter((host) => (before.get(host)?.record?.boot || before.get(host)?.boot) !== after.get(host)?.boot));
      const result = rebooted.length === 0 ? 'no host required a reboot' : `rebooted ${rebooted.join(', ')} in ${Math.round(seconds)} s`;
      const output =
        run === '' || order.length === 0
          ? ''
          : `  the output of your command: trivet exec${hosts.length === 0 ? '' : ` --on ${hosts.join()}`} -- sh -c 'cat /var/log/trivet/run-work-*.log'\n`;
      return {
        text: `${monitored === undefined ? '' : clientsText(monitored)}${cluster.name}: ${result}\n${output}`,
        json: {
          cluster: cluster.name,
          hosts: names(order),
          rebooted,
          seconds,
          log: session.logFile,
          clients: monitored && clientsJson(monitored),
        },
      };
    },
  });
}
