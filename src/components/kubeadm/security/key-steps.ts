/** The verbs of secret-keys.sh as facts and steps. */

import type { Cluster } from '../../../model/cluster.ts';
import { masters, reachableHosts } from '../../../model/cluster.ts';
import type { RunResult } from '../../../model/connection.ts';
import type { ReadFact } from '../../../model/fact.ts';
import { Failure } from '../../../model/failure.ts';
import type { Host } from '../../../model/host.ts';
import type { PlanInput } from '../../../model/phase.ts';
import type { Secret } from '../../../model/secret.ts';
import type { Step } from '../../../model/step.ts';
import { shellProgram } from '../../shell-program.ts';
import { hasContent } from '../../steps.ts';
import { type Key, keyFile, keysIn, keysPath, keysText } from './key-file.ts';
import { apiserverManifests, securityIn } from './level.ts';

type Place = Pick<PlanInput, 'cluster' | 'host'>;

export function keysArgv({ cluster, host }: Place, ...args: readonly string[]): readonly string[] {
  const { endpoints, caFile: ca, certFile: cert, keyFile: key } = cluster.etcd.access(cluster, host);
  const parameters = { file: keysPath, address: host.internalAddress, endpoints: endpoints.join(), ca, cert, key };
  return ['sh', '-c', shellProgram('components/kubeadm/security/secret-keys.sh', parameters), 'secret-keys', ...args];
}

export function askKeys(input: PlanInput, verb: 'loaded' | 'count' | 'try'): Promise<RunResult> {
  return input.read(input.host, {
    name: `secret-keys ${verb}`,
    argv: keysArgv(input, verb),
    slow: true,
    timeoutSeconds: 600,
    parse: (result) => result,
  });
}

/** The output of `count`: the number of Secrets by their key. */
export function countsIn(stdout: string): Readonly<Record<string, number>> {
  return Object.fromEntries(Array.from(stdout.matchAll(/(\d+) (\S+)/g), ([, count, name]) => [name, Number(count)]));
}

/** Of the control-plane nodes that have joined, as keysIn(). */
export async function keysByHost(cluster: Cluster, read: ReadFact): Promise<ReadonlyMap<Host, readonly Key[] | undefined>> {
  const files = reachableHosts(cluster, masters(cluster)).map(
    async (host) => [host, keysIn((await read(host, keyFile)).reveal())] as const,
  );
  const [joined, all] = await Promise.all([apiserverManifests(cluster, read), Promise.all(files)]);
  return new Map(all.filter(([host]) => joined.has(host)));
}

/** A command, of which the engine keeps no former content. A cluster that was adopted needs its keys after a reset too. */
export function putStep(place: Place, id: string, title: string, keys: readonly Key[] | Secret, verb: readonly string[] = ['put']): Step {
  const check = 'reveal' in keys ? hasContent(keysPath, keys.reveal()) : keysArgv(place, 'has', keys.map(({ name }) => name).join(' '));
  const stdin = 'reveal' in keys ? keys : keysText(keys);
  const hint = 'all Secrets can still be read: trivet secrets status shows their keys, and trivet secrets rotate continues';
  return {
    id,
    host: place.host.name,
    title,
    action: { kind: 'command', argv: keysArgv(place, ...verb), stdin, check, timeoutSeconds: 900, hint },
    ...(!place.host.adopted && { undo: { removes: [keysPath, `${keysPath}.new`] } }),
  };
}

/** Gives a host the keys of the others before its apiserver needs them; the first host gets `first`. */
export async function firstKeySteps(input: PlanInput, phase: string, first: readonly Key[]): Promise<readonly Step[]> {
  const { cluster, host, read } = input;
  const [manifests, own] = await Promise.all([apiserverManifests(cluster, read), read(host, keyFile)]);
  // What an interrupted join has left may be outdated.
  if (own.reveal() !== '' && (manifests.has(host) || manifests.size === 0)) return [];
  const files = await Promise.all([...manifests.keys()].map((one) => read(one, keyFile)));
  const other = files.find((one) => one.reveal() !== '');
  if (other !== undefined) return [putStep(input, `${phase}/keys`, 'install the keys of the Secrets', other, ['put', 'alone'])];
  if ([...manifests.values()].some((text) => securityIn(text).encrypts)) {
    throw new Failure('PREFLIGHT', `no control-plane node has ${keysPath}, without which the Secrets cannot be read`, {
      remedy: `restart no apiserver. On one node, take it from the newest backup: tar -xzOf BACKUP files.tar | tar -xC / ${keysPath.slice(1)}; then trivet up`,
    });
  }
  return [putStep(input, `${phase}/keys`, 'install the keys of the Secrets', first)];
}

/** A plan shows the step all the same. A run fails at it, as when --from has skipped a stage. */
export function onlyIf(isSafe: boolean, step: Omit<Step, 'action'> & Partial<Step>): Step {
  const hint = 'an earlier stage has not reached every apiserver: run the same command again, without --from and --only';
  return { ...step, action: (isSafe && step.action) || { kind: 'command', argv: ['false'], check: ['false'], timeoutSeconds: 10, hint } };
}
