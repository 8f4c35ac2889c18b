/** Runs complete operations on fake machines, and records their events. */

import { createHash } from 'node:crypto';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { etcdOf } from '../../src/components/etcd/topologies.ts';
import type { Clock } from '../../src/engine/clock.ts';
import { type RunOperationInput, type RunOperationResult, runOperation } from '../../src/engine/run-operation.ts';
import type { Bundle } from '../../src/model/bundle.ts';
import type { CareExecutable, Cluster } from '../../src/model/cluster.ts';
import type { ClusterSpec } from '../../src/model/cluster-spec.ts';
import type { Connection } from '../../src/model/connection.ts';
import type { EventBody } from '../../src/model/event.ts';
import type { Operation } from '../../src/model/operation.ts';
import { Secret } from '../../src/model/secret.ts';
import { controlPlaneFile } from '../../src/operations/local-files/control-plane-files.ts';
import { schemeOf } from '../../src/schemes/schemes.ts';
import { parseClusterFile } from '../../src/spec/parse-cluster-file.ts';
import { formatProblem } from '../../src/spec/problem.ts';
import { defaultKubernetesVersion } from '../../src/versions/versions.ts';
import { connectTo, type FakeMachine } from './fake-machine.ts';

/** By text: many tests use the same cluster file. */
const specs = new Map<string, ClusterSpec>();

/** Parses a cluster file; throws with all its problems. */
export function specOf(text: string, path = 'cluster.yaml'): ClusterSpec {
  const known = specs.get(text);
  if (known !== undefined) return known;
  const result = parseClusterFile(text, { path, directory: '/home/operator', home: '/home/operator' });
  if (result.kind === 'problems') throw new Error(result.problems.map(formatProblem).join('\n'));
  specs.set(text, result.spec);
  return result.spec;
}

const fakeEtcdCertificates = { ca: 'the CA\n', certificate: 'a certificate\n', key: new Secret('the etcd’s key\n') };

const fakeExecutable = executable(join(import.meta.dirname, 'fake-trivet.sh'));

function executable(path: string): CareExecutable {
  const content = readFileSync(path);
  return { path, sha256: createHash('sha256').update(content).digest('hex'), bytes: content.length };
}

export function bind(spec: ClusterSpec, bundle: Bundle | undefined): Cluster {
  const manifest = spec.network.podNetwork.kind === 'manifest' ? '# the user’s own pod network\nkind: DaemonSet\n' : undefined;
  return {
    ...spec,
    scheme: schemeOf(spec.schemeOptions),
    etcd: etcdOf(spec, fakeEtcdCertificates),
    openBundle: bundle,
    careExecutable: async () => fakeExecutable,
    podNetworkManifest: manifest,
    controlPlaneFiles: spec.kubernetes.files.map(({ path, source }) => controlPlaneFile(path, `the content of ${source}`)),
  };
}

export interface Rehearsal {
  /** undefined if the run failed. */
  readonly result: RunOperationResult | undefined;
  readonly error: unknown;
  readonly events: readonly EventBody[];
  /** Returns the steps that reached a state, such as `m1 machine/hosts`. */
  readonly steps: (state: 'planned' | 'unchanged' | 'changed' | 'failed') => readonly string[];
}

export async function rehearse(
  operation: Operation,
  cluster: Cluster,
  machines: readonly Connection[],
  more: Partial<RunOperationInput> = {},
): Promise<Rehearsal> {
  const events: EventBody[] = [];
  // Fake hosts have no health to wait for in the end.
  const { settled: _, ...rehearsed } = operation;
  const run = runOperation({
    operation: rehearsed,
    cluster,
    connect: connectTo(...machines),
    emit: (event) => events.push(event),
    signal: new AbortController().signal,
    mode: 'apply',
    operator: 'tester@here',
    clock: hastyClock(),
    ...more,
  });
  const [settled] = await Promise.allSettled([run]);
  return {
    result: settled.status === 'fulfilled' ? settled.value : undefined,
    error: settled.status === 'rejected' ? settled.reason : settled.value.unsettled,
    events,
    steps: (state) => events.flatMap((event) => (event.kind === 'step' && event.state === state ? [`${event.host} ${event.step}`] : [])),
  };
}

/** Fake hosts have no health to check between them. */
export function withoutGates(operation: Operation): Operation {
  return { ...operation, stages: operation.stages.map((stage) => (stage.kind === 'rolling' ? { ...stage, gate: [] } : stage)) };
}

/** A clock that advances only during sleep(). */
export function hastyClock(): Clock {
  let now = 0;
  return {
    now: () => now,
    sleep: async (milliseconds) => {
      now += milliseconds;
    },
  };
}

/** Returns the state of a machine without trivet's own records, its backups, and files in memory. */
export function visible(machine: FakeMachine) {
  const files = [...machine.files]
    .filter(([path]) => !/^\/(var\/lib\/trivet|var\/lib\/trivet-backup\/snapshots|run|proc|var\/log\/trivet)\//.test(path))
    .sort();
  const units = [...machine.units.keys()].filter((name) => machine.units.get(name) !== undefined).sort();
  return {
    files: Object.fromEntries(
      files.map(([path, { content, mode, owner, target }]) => [
        path,
        { content, mode, owner, ...(target === undefined ? {} : { target }) },
      ]),
    ),
    units: Object.fromEntries(
      units.map((name) => [name, { enabled: machine.units.get(name)?.enabled, active: machine.units.get(name)?.active }]),
    ),
    packages: [...machine.packages].sort(),
  };
}

/** Returns a cluster file with control-plane nodes at 192.0.2.11…, workers at 192.0.2.21… and the VIP 192.0.2.100. */
export function clusterFile({
  masters,
  workers,
  name = 'rehearsal',
  version = defaultKubernetesVersion,
}: {
  readonly masters: number;
  readonly workers: number;
  readonly name?: string;
  /** Of Kubernetes. */
  readonly version?: string;
}): string {
  const list = (prefix: string, count: number, from: number, role: string) =>
    Array.from(
      { length: count },
      (_, index) => `    - { name: ${prefix}${index + 1}, address: 192.0.2.${from + index}, roles: [${role}] }\n`,
    ).join('');
  return `apiVersion: trivet.dev/v1alpha1
kind: Cluster
metadata: { name: ${name} }
spec:
  kubernetes: { version: ${version} }
  controlPlaneEndpoint: { address: 192.0.2.100 }
  hosts:
${list('m', masters, 11, 'master')}${list('w', workers, 21, 'worker')}`;
}

/** Reads a cluster file from examples/, with this version of Kubernetes. */
export function exampleFile(name: string, version: string = defaultKubernetesVersion): string {
  const text = readFileSync(join(import.meta.dirname, '../../examples', name), 'utf8');
  return text.replace(/\bversion: v[\d.]+/, `version: ${version}`);
}
