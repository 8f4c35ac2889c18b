/** Check: what the hosts have repaired by themselves within a week, and what they cannot. */

import { repairedHosts } from '../components/repair/repair.ts';
import { type Repair, repairFiles, repairUnit, storedRepairs } from '../components/repair/repair-record.ts';
import type { Check, Problem } from '../model/check.ts';
import type { Fact } from '../model/fact.ts';
import { unlessUnreadable } from '../model/failure.ts';
import { parseJson } from '../model/json.ts';
import { reasonIn } from './crashes.ts';

const check = 'repairs';

export const recentRepairs: Check = {
  name: check,
  run: async ({ cluster, hosts, read, now = Date.now }) => {
    const each = repairedHosts({ ...cluster, hosts }).map(async (host) => {
      const recent = ((await unlessUnreadable(read(host, repairs))) ?? []).filter(({ at }) => at * 1000 > now() - 7 * 86_400_000);
      return [...Map.groupBy(recent, ({ kind }) => kind).values()].flatMap((same) => problemOf(host.name, same));
    });
    return (await Promise.all(each)).flat();
  },
};

const repairs: Fact<readonly Repair[]> = {
  name: check,
  argv: ['sh', '-c', `cat ${storedRepairs.place} ${repairFiles.obstacle}-*`, check],
  parse: ({ stdout }) => stdout.split('\n').flatMap((line) => storedRepairs.schema.safeParse(parseJson(line)).data ?? []),
};

const subjects = { etcd: 'its member of etcd', defrag: 'its member of etcd', kubelet: 'the kubelet', containerd: 'containerd' };

/** `same`: of one kind, the newest last. */
function problemOf(host: string, same: readonly Repair[]): readonly Problem[] {
  const last = same.at(-1);
  if (last === undefined) return [];
  const { at, kind, state, cause, detail } = last;
  const what = `${subjects[kind]} (${reasonIn(cause)})`;
  const when = `${new Date(at * 1000).toISOString().slice(0, 16).replace('T', ' ')} UTC`;
  const times = same.filter((one) => one.state === 'done').length;
  const log = `on that host: journalctl -u ${repairUnit}`;
  const byHand = {
    etcd: `trivet replace ${host}`,
    defrag: 'trivet etcd defrag',
    kubelet: `trivet reboot ${host}`,
    containerd: `trivet reboot ${host}`,
  }[kind];
  const [message, remedy] = {
    running: [`is repairing ${what}`, `wait a minute; ${log}`],
    waiting: [`cannot repair ${what}: ${detail}`, `it begins once that has ended; by hand: ${byHand}`],
    failed: [`failed to repair ${what} at ${when}: ${detail}`, `${byHand}; ${log}`],
    done: [
      `repaired ${what} at ${when}${times > 1 ? `, ${times} times within a week` : ''}: ${detail}`,
      `${kind === 'etcd' ? 'check its disk and memory' : 'nothing is left to do'}; ${log}. This is shown for a week`,
    ],
  }[state];
  return [{ severity: 'warning', check, host, message: message ?? '', remedy: remedy ?? '' }];
}
