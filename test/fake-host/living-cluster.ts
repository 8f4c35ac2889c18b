/** A running fake cluster whose hosts can be switched off, reinstalled and removed. */

import { createHash } from 'node:crypto';
import { backupDirectory } from '../../src/components/backup/backup-paths.ts';
import { etcdUnit } from '../../src/components/etcd/etcd-paths.ts';
import { etcdRedundancy } from '../../src/components/etcd/etcd-redundancy.ts';
import { clusterTraces } from '../../src/components/host/cluster-traces.ts';
import { factReader } from '../../src/engine/fact-reader.ts';
import { BATCH, COMMAND, REMAINING, REMOVE } from '../../src/engine/host-scripts.ts';
import { hostReceipt } from '../../src/engine/receipt.ts';
import type { Bundle } from '../../src/model/bundle.ts';
import type { Cluster } from '../../src/model/cluster.ts';
import type { Connection } from '../../src/model/connection.ts';
import { Failure } from '../../src/model/failure.ts';
import type { Host } from '../../src/model/host.ts';
import type { Operation } from '../../src/model/operation.ts';
import { receiptDirectory, receiptPath } from '../../src/model/receipt.ts';
import { reveal } from '../../src/model/secret.ts';
import { planRemoval } from '../../src/operations/members/plan-removal.ts';
import { up } from '../../src/operations/up/stages.ts';
import { copyCluster, type FakeCluster, fakeCluster, memberData, memberLog } from './fake-cluster.ts';
import { type Answer, batchCommands, type FakeMachine } from './fake-machine.ts';
import { kubernetesMachine } from './kubernetes-answers.ts';
import { pathsUnder } from './machine-state.ts';
import { bind, rehearse, specOf, visible } from './rehearsal.ts';
import { inSandbox } from './sandbox.ts';

const readsTraces = (argv: readonly string[]) => argv.join('\n') === clusterTraces.argv.join('\n');

export function machineIdOf(name: string): string {
  return createHash('md5').update(name).digest('hex');
}

/** Fake hosts serve no requests whose answers the gates could judge; their etcd has members. */
function withoutServing(operation: Operation): Operation {
  const stages = operation.stages.map((stage) =>
    stage.kind === 'rolling' ? { ...stage, gate: stage.gate.filter(({ name }) => name === etcdRedundancy.name) } : stage,
  );
  return { ...operation, stages };
}

/** By cluster file: many tests begin with the same cluster. */
const created = new Map<string, FakeCluster>();

/** Returns fake hosts on which `up` has run, with the fake bundle. `text`: of the cluster file. `answers`: asked first. */
export async function livingCluster(text: string, bundle: Bundle, answers: readonly Answer[] = []) {
  const fake = fakeCluster();
  const cluster = bind(specOf(text), bundle);
  /** Hosts that are being cleaned. `real`: by the real scripts, in a sandbox, which takes seconds. */
  const cleaned = new Set<string>();
  const real = { scripts: false };
  const off = new Set<string>();
  const before = new Map<string, Visible>();
  const machineOf = (host: Cluster['hosts'][number]) =>
    fake.machines.get(host.name) ??
    kubernetesMachine({
      cluster: fake,
      host,
      files: { '/etc/machine-id': `${machineIdOf(host.name)}\n` },
      answers: [
        ...answers,
        (argv, self, stdin) =>
          (real.scripts && cleaned.has(self.host.name)) || readsTraces(argv) ? inSandbox(argv, self, stdin) : undefined,
      ],
    });
  const machines = () =>
    [...fake.machines.values()].map((machine): Connection => {
      if (off.has(machine.host.name)) return unreachable(machine);
      const hasMember = () => !fake.externalEtcd && fake.members.has(machine.host.name);
      return cleaned.has(machine.host.name) && !real.scripts
        ? cleaning({ machine, before: before.get(machine.host.name), cleaned, hasMember })
        : machine;
    });
  const connect = async ({ name }: { readonly name: string }) => {
    const found = machines().find((machine) => machine.host.name === name);
    if (found === undefined) throw new Error(`no machine ${name}`);
    return found;
  };
  const read = () => factReader({ connect, mode: 'apply', signal: new AbortController().signal });
  for (const host of cluster.hosts) machineOf(host);
  for (const [name, machine] of fake.machines) before.set(name, visible(machine));
  const known = created.get(text);
  if (known === undefined) {
    const { error } = await rehearse(up, cluster, machines());
    if (error !== undefined) throw error;
    const copy = fakeCluster();
    for (const { host } of fake.machines.values()) kubernetesMachine({ cluster: copy, host });
    copyCluster(fake, copy);
    created.set(text, copy);
  } else copyCluster(known, fake);
  const plan = (names: readonly string[], from: Cluster = cluster, joining: readonly Host[] = []) =>
    planRemoval(from, { names, drainSeconds: 60, joining }, read());
  const run = async (operation: Operation, target: Cluster, change = (connection: Connection) => connection) => {
    for (const { host, state } of target.leaving ?? []) if (state === 'serving') cleaned.add(host.name);
    const result = await rehearse(withoutServing(operation), target, machines().map(change));
    cleaned.clear();
    return result;
  };
  const powerOff = (name: string) => {
    off.add(name);
    for (const service of ['kubelet.service', etcdUnit]) {
      const unit = fake.machines.get(name)?.units.get(service);
      if (unit !== undefined) unit.active = false;
    }
  };
  /** The data of its stacked etcd member are deleted. `restarted`: the member has started again since. */
  const loseData = (name: string, { restarted = false } = {}) => {
    const machine = fake.machines.get(name);
    machine?.files.delete(memberData);
    Object.assign(machine?.units.get('kubelet.service') ?? {}, { active: restarted });
    if (!restarted) return;
    machine?.put(memberData, { content: 'revision 1\n' });
    machine?.put(memberLog, { content: 'panic\n' });
  };
  /** As in a reinstallation that keeps the name and the address. */
  const reinstall = (name: string) => {
    const machine = fake.machines.get(name);
    for (const path of [...(machine?.files.keys() ?? [])]) if (path !== '/etc/hosts') machine?.files.delete(path);
    machine?.packages.clear();
    for (const unit of machine?.units.keys() ?? []) Object.assign(machine?.units.get(unit) ?? {}, { enabled: false, active: false });
  };
  return { fake, cluster, before, plan, run, read, connect, powerOff, off, real, machineOf, loseData, reinstall };
}

type Visible = ReturnType<typeof visible>;

interface Cleaning {
  readonly machine: FakeMachine;
  readonly before: Visible | undefined;
  readonly cleaned: Set<string>;
  /** Of a stacked etcd. */
  readonly hasMember: () => boolean;
}

/** A host whose first step after it has left etcd restores everything but the receipt; its other steps find nothing left to do. */
function cleaning({ machine, before, cleaned, hasMember }: Cleaning): Connection {
  let clean = false;
  const run: Connection['run'] = async (argv, options) => {
    if (!cleaned.has(machine.host.name)) return machine.run(argv, options);
    if (argv.join('\n') === hostReceipt.argv.join('\n')) {
      const [name = '\n', receipt = ''] = ['cluster', 'receipt.ndjson'].map(
        (file) => machine.files.get(`/var/lib/trivet/${file}`)?.content,
      );
      return { code: 0, stdout: `${name}${receipt}`, stderr: '' };
    }
    if (argv[2] === COMMAND && hasMember()) return { code: 0, stdout: 'done\n', stderr: '' };
    if (argv[2] === COMMAND) {
      for (const path of [...machine.files.keys()])
        if (!/^\/(var\/lib\/trivet(-backup)?|proc\/net)\//.test(path)) machine.files.delete(path);
      for (const [path, file] of Object.entries(before?.files ?? {})) machine.put(path, file);
      machine.packages.clear();
      for (const name of before?.packages ?? []) machine.packages.add(name);
      clean = true;
      return { code: 0, stdout: 'done\n', stderr: '' };
    }
    if (argv[2] === BATCH) {
      const [separator, commands] = [argv.at(-1), batchCommands(reveal(options?.stdin ?? ''))];
      const removed = (command: string) => !command.includes(receiptDirectory) || machine.files.has(receiptPath);
      const answer = (command: string) => (command === 'true' || (clean && removed(command)) ? 0 : 1);
      return {
        code: 0,
        stdout: commands.map((command) => `${separator} ${answer(command)}\n${leftOf(machine, command)}\n`).join(''),
        stderr: '',
      };
    }
    const result = await machine.run(argv, options);
    if (argv[2] === REMOVE && argv.at(-1) === receiptDirectory) cleaned.delete(machine.host.name);
    return result;
  };
  return { ...machine, run };
}

/** The paths of a removal that still exist. */
function leftOf(machine: FakeMachine, command: string): string {
  if (!command.includes(REMAINING.trim().slice(0, 20))) return '';
  const backups = pathsUnder(machine, backupDirectory).length > 0 ? [backupDirectory] : [];
  return [...(machine.files.has(receiptPath) ? [receiptDirectory] : []), ...backups].join('\n');
}

function unreachable(machine: FakeMachine): Connection {
  const fail = () => Promise.reject(new Failure('CONNECTION_TIMEOUT', `${machine.host.name} is off`, { host: machine.host.name }));
  return { ...machine, run: fail, read: fail, write: fail, upload: fail };
}
