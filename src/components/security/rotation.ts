/**
 * The stages that bring all Secrets to one key. They keep no record: each reads the files of all control-plane nodes, and the one before it
 * has been loaded everywhere when it changes them. See docs/decisions/0055-secure-by-default.md.
 */

import { masters } from '../../model/cluster.ts';
import { parallel, type Stage } from '../../model/operation.ts';
import { dueLater, type Phase, type PlanInput } from '../../model/phase.ts';
import type { Step } from '../../model/step.ts';
import { takeBackup } from '../backup/take-backup.ts';
import { identity, type Key, newestOf, newKey } from '../kubeadm/security/key-file.ts';
import { askKeys, keysArgv, keysByHost, onlyIf, putStep } from '../kubeadm/security/key-steps.ts';

interface Seen extends PlanInput {
  readonly goal: Key;
  readonly own: readonly Key[];
  readonly all: readonly (readonly Key[])[];
  readonly isFirst: boolean;
}

/** `generation`: of the key that stays, which is made if there is none; 0 decrypts. */
export function rotation(generation: number): readonly Stage[] {
  const phase = (name: string, summary: string, usualSeconds: number, plan: (seen: Seen) => Promise<readonly Step[]>): Phase => ({
    ...{ name, summary, usualSeconds, hosts: masters, adopted: true },
    plan: async (input) => {
      const found = await keysByHost(input.cluster, input.read);
      const all = [...found.values()].map((keys = []) => keys);
      const newest = newestOf(all.flat());
      const goal = generation === 0 ? identity : newest.generation >= generation ? newest : newKey(generation);
      const isFirst = [...found.keys()][0] === input.host;
      return found.has(input.host) ? plan({ ...input, goal, own: found.get(input.host) ?? [], all, isFirst }) : [];
    },
  });
  const subject = generation === 0 ? 'no key' : 'the new key';
  return [
    phase('new-key', 'make a key on one control-plane node', 1, async (seen) =>
      seen.isFirst && !has(seen.all.flat(), seen.goal)
        ? [
            onlyIf(
              seen.own.length > 0,
              putStep(seen, 'new-key/make', generation === 0 ? 'accept plain Secrets' : 'make a key', [...seen.own, seen.goal]),
            ),
          ]
        : [],
    ),
    phase('share-key', `let every apiserver read Secrets with ${subject}`, 60, async (seen) => {
      const { own, all, goal } = seen;
      // A host may have missed a restore, and with it the keys of that backup.
      const keys = new Map([...own, ...all.flat(), goal].map((key) => [key.name, key]));
      const step = putStep(seen, 'share-key/put', `read Secrets with ${subject} too`, [...keys.values()]);
      return [onlyIf(own.length > 0 && has(all.flat(), goal), step), loadedStep(seen, 'share-key')];
    }),
    // The moments of the archive that follow get their keys from this backup.
    phase('key-backup', 'back up etcd with both keys', 5, async (seen) =>
      seen.cluster.etcd.name === 'foreign' || seen.all.some((keys) => has(keys.slice(0, 1), seen.goal))
        ? []
        : takeBackup({ at: new Date(), reason: 'before changing the key of the Secrets', fresh: true }).plan(seen),
    ),
    phase('use-key', `let every apiserver write Secrets with ${subject}`, 60, async (seen) => {
      const { own, all, goal } = seen;
      const step = putStep(seen, 'use-key/put', `write Secrets with ${subject}`, [goal, ...own.filter(({ name }) => name !== goal.name)]);
      const hasBegun = all.some((keys) => has(keys.slice(0, 1), goal));
      return [onlyIf(all.every((keys) => has(keys, goal)) && (hasBegun || (await areLoaded(seen))), step), loadedStep(seen, 'use-key')];
    }),
    dueLater(
      phase('rewrite-secrets', 'store every Secret anew, 50 in a second', 10, async (seen) => {
        const [argv = [], check = []] = ['rewrite', 'rewritten'].map((verb) => keysArgv(seen, verb, seen.goal.name));
        const hint = 'all Secrets can still be read. Let the webhook or policy above admit them; the same command continues';
        const action = { kind: 'command', argv, check, inParts: true, timeoutSeconds: 900, hint } as const;
        return seen.isFirst
          ? [
              {
                id: 'rewrite-secrets/all',
                host: seen.host.name,
                title: 'store every Secret anew',
                action,
                ...warnings[seen.cluster.etcd.name],
              },
            ]
          : [];
      }),
    ),
    phase('drop-keys', 'retire the former keys, once no value in etcd has one', 5, async (seen) => {
      const { all, goal } = seen;
      const step = putStep(seen, 'drop-keys/put', 'retire the former keys', [goal], ['keep', goal.name]);
      return [onlyIf(all.every((keys) => has(keys.slice(0, 1), goal)) && (await areLoaded(seen)), step)];
    }),
  ].map((one) => parallel(one));
}

/** Such an etcd outlives the control-plane nodes, and then needs today's key. */
const warnings = {
  stacked: {},
  hosted: { warning: 'only the control-plane nodes have the new key: keep a backup elsewhere afterwards, by trivet backup now' },
  foreign: { warning: 'only the control-plane nodes have the new key: save /etc/kubernetes/pki again with the backups of your etcd' },
};

function has(keys: readonly Key[], { name }: Key): boolean {
  return keys.some((one) => one.name === name);
}

async function areLoaded(seen: Seen): Promise<boolean> {
  const hosts = [...(await keysByHost(seen.cluster, seen.read)).keys()];
  return (await Promise.all(hosts.map((host) => askKeys({ ...seen, host }, 'loaded')))).every(({ code }) => code === 0);
}

function loadedStep(seen: Seen, phase: string): Step {
  const hint = `trivet logs ${seen.host.name} apiserver shows why it does not; the same command continues`;
  return {
    id: `${phase}/loaded`,
    host: seen.host.name,
    title: 'wait for the apiserver, which reads its keys once a minute',
    action: { kind: 'wait', argv: keysArgv(seen, 'loaded'), everySeconds: 12, deadlineSeconds: 240, hint },
  };
}
