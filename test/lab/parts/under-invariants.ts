/** Checks the invariants after every command that may change the cluster of a lab. `trivet()` calls it, so no test has to. */

import { existsSync, readFileSync } from 'node:fs';
import { openLabCluster } from '../../../src/lab/fill/lab-cluster.ts';
import { requireLab } from '../../../src/lab/lab-file.ts';
import type { RunResult } from '../../../src/model/connection.ts';
import { checkInvariants, type Losses, observeNow, standingViolations } from './invariants.ts';
import { until } from './until.ts';

const changing = new RegExp(
  `^(${[
    'up|join|remove|replace|renumber|upgrade|reset|reboot|maintenance|fence|stop|start|restore|drill run|endpoint (move|rollback|retire)',
    'addon (add|remove)|access (add|revoke)|secrets rotate|certs renew|etcd defrag|backup now|past restore|doctor .*--fix',
  ].join('|')}) `,
);

/** The lab whose cluster the arguments may change. */
export function changedLab(args: readonly string[]): string | undefined {
  const [line, file = ''] = [`${args.join(' ')} `, args[args.indexOf('-f') + 1]];
  if (!changing.test(line) || / --(dry-run|print|help) /.test(line) || !args.includes('-f') || !existsSync(file)) return undefined;
  return /^ +lab: ([\w-]+)$/m.exec(readFileSync(file, 'utf8'))?.[1];
}

let checkingMs = 0;

/** A clock in milliseconds for timing commands: it stands still while the invariants are checked. */
export const commandClock = () => performance.now() - checkingMs;

async function checking<T>(check: () => Promise<T>): Promise<T> {
  const began = performance.now();
  return check().finally(() => {
    checkingMs += performance.now() - began;
  });
}

/** By lab: what the running test does to hosts on purpose. */
const expected = new Map<string, Losses>();

export async function expectingLosses<T>(lab: string, losses: Losses, work: () => Promise<T>): Promise<T> {
  expected.set(lab, losses);
  return work().finally(() => expected.delete(lab));
}

/** Throws for what the command has broken. What the test broke before it does not count, and a cluster without an API cannot be judged. */
export async function underInvariants(lab: string, args: readonly string[], run: () => Promise<RunResult>): Promise<RunResult> {
  const before = await checking(() => look(lab));
  const result = await run();
  const violations = await checking(async () => {
    const after = await look(lab);
    const [command = ''] = args;
    const isPartial = args.includes('--only') || result.code !== 0;
    if (after === undefined)
      return before && !isPartial && !['reset', 'stop', 'maintenance'].includes(command) ? ['2: the API no longer serves'] : [];
    // A new or restored cluster has all of its promises once the command has succeeded.
    if (before === undefined) return isPartial || !['up', 'restore'].includes(command) ? [] : after.standing;
    const { dead = [], removed = [], ...losses } = expected.get(lab) ?? {};
    const hosts = Object.keys({ ...before.boots, ...after.boots });
    const lostPower = hosts.filter((host) => !(host in after.boots) || (command !== 'reboot' && before.boots[host] !== after.boots[host]));
    const found = await checkInvariants(lab, before, {
      ...losses,
      dead: [...dead, ...lostPower],
      removed: [...removed, ...before.nodes.filter((node) => !after.nodes.includes(node))],
      discarded: args.includes('--discard-changes'),
      printed: result.stderr + result.stdout,
      failed: isPartial || command === 'maintenance',
      after,
    });
    return found.violations.filter((one) => !before.standing.includes(one));
  });
  if (violations.length > 0) throw new Error(`trivet ${args.join(' ')} ended with ${result.code}, and violated ${violations.join('; ')}`);
  return result;
}

/** undefined: no API serves. Only the reading is repeated: an apiserver may still be starting. */
async function look(lab: string) {
  let found: Awaited<ReturnType<typeof lookOnce>>;
  await until(`the invariants of ${lab} can be checked`, 15, async () => {
    found = await lookOnce(lab);
    return true;
  });
  return found;
}

async function lookOnce(lab: string) {
  const cluster = await openLabCluster(lab).catch(() => undefined);
  if (cluster === undefined) return undefined;
  const boot = async (host: (typeof cluster.hosts)[number]) => [
    host.name,
    await cluster.run(host, ['cat', '/proc/sys/kernel/random/boot_id']),
  ];
  const { machines } = await requireLab(lab);
  const [observed, standing, boots, nodes] = await Promise.all([
    observeNow(cluster),
    standingViolations(lab, cluster),
    Promise.all(cluster.hosts.map(boot)),
    cluster.kubectl(['get', 'nodes', '-o', 'name']),
  ]);
  return {
    ...observed,
    standing,
    boots: Object.fromEntries(boots) as Record<string, string>,
    nodes: machines.map(({ name }) => name).filter((name) => nodes.includes(`node/${name}\n`)),
  };
}
