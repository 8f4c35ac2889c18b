/**
 * What must hold after every command, by observations that do not depend on trivet's own checks:
 *
 * 1. Nothing of the user's is gone or has changed, unless the question named it.
 * 2. What was ready before is ready, or the command has failed.
 * 3. No connection is lost to a living host that was slow for less than 5 s.
 * 4. The cluster has a recent backup, unless the file says otherwise.
 * 5. No Secret is plain text in etcd, and no key is in a log or on a host that was removed.
 * 6. What was forbidden stays forbidden.
 * 7. All apiservers that serve have the same data.
 * 8. "Healthy" is true.
 */

import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import { type Difference, describeDifference, differences, type Inventory, readInventory } from '../../../src/lab/fill/inventory.ts';
import { type LabCluster, openLabCluster } from '../../../src/lab/fill/lab-cluster.ts';
import { stateDirectory } from '../../../src/local/directories.ts';
import { parseJson } from '../../../src/model/json.ts';
import { lastClusterFile, spawnTrivet } from './spawn-trivet.ts';
import { until } from './until.ts';

/** What a test does to hosts on purpose. */
export interface Losses {
  /** They are off, or lose power: their pods are lost. */
  readonly dead?: readonly string[];
  /** They leave the cluster, with the labels and taints of their Nodes. */
  readonly removed?: readonly string[];
  /** They get an empty disk. */
  readonly reinstalled?: readonly string[];
  /** NAMESPACE/NAME of objects that it deletes. */
  readonly deleted?: readonly string[];
  /** A restore is told to take the objects back. */
  readonly discarded?: boolean;
}

export interface Before {
  readonly inventory: Inventory;
  readonly ready: readonly string[];
  /** In seconds since 1970. */
  readonly at: number;
}

export interface Outcome extends Losses {
  /** What trivet has printed meanwhile. */
  readonly printed: string;
  /** A command has failed or was killed, so it promises nothing about readiness. */
  readonly failed?: boolean;
  /** What has been observed since. */
  readonly after?: Before & { readonly standing: readonly string[] };
}

/** By lab: what a test has forbidden, and whether it works all the same. */
export const forbidden = new Map<string, Map<string, () => Promise<boolean>>>();

/** The API must serve. Only the reading is repeated: an apiserver may still be starting. */
export async function observe(lab: string): Promise<Before> {
  let found: Before | undefined;
  await until('the inventory can be read', 30, async () => {
    found = await observeNow(await openLabCluster(lab));
    return true;
  });
  return found as Before;
}

export async function observeNow(cluster: LabCluster): Promise<Before> {
  const [{ hosts, items }, ready] = await Promise.all([readInventory(cluster), readyWorkloads(cluster)]);
  // Until a lab is filled, the labels and replicas that it has are trivet's own.
  const isFilled = items.some(({ kind }) => kind === 'Namespace');
  return { inventory: { hosts, items: isFilled ? items : [] }, ready, at: Math.floor(Date.now() / 1000) };
}

/** Each violation begins with the number of its invariant. `accepted`: what was lost with a host, or destroyed after trivet had named it. */
export async function checkInvariants(lab: string, before: Before, outcome: Outcome) {
  const after = outcome.after ?? (await observe(lab));
  const cluster = await openLabCluster(lab);
  const found = differences(before.inventory, after.inventory);
  const all = await Promise.all([
    numbered(1, found.filter((one) => !isAccepted(one, outcome)).map(describeDifference)),
    numbered(2, unready(cluster, before, outcome)),
    numbered(3, earlyCuts(cluster, before)),
    numbered(5, leftKeys(cluster, outcome)),
    outcome.after?.standing ?? standingViolations(lab, cluster),
  ]);
  return { violations: all.flat(), accepted: found.map(describeDifference) };
}

/** Those that need no comparison with an earlier state. */
export async function standingViolations(lab: string, cluster: LabCluster): Promise<readonly string[]> {
  const file = lastClusterFile(lab);
  const text = readFileSync(file, 'utf8');
  const all = await Promise.all([
    numbered(4, /every: never|adopted: true|endpoints:/.test(text) ? [] : missingBackup(cluster)),
    numbered(5, /security: none|adopted: true/.test(text) ? [] : plainSecrets(cluster)),
    numbered(5, keysInLogs(lab)),
    numbered(6, allowedAgain(lab)),
    numbered(7, differentData(cluster)),
    numbered(8, falseHealth(cluster, file, text)),
  ]);
  return all.flat();
}

async function numbered(invariant: number, texts: readonly string[] | Promise<readonly string[]>): Promise<readonly string[]> {
  return (await texts).map((text) => `${invariant}: ${text}`);
}

function isAccepted({ kind, name, host = '', change }: Difference, outcome: Outcome): boolean {
  const { dead = [], removed = [], reinstalled = [], printed } = outcome;
  if (outcome.deleted?.includes(name)) return true;
  if (outcome.discarded && /^[A-Z]|emptyDir|label|taint|replicas/.test(kind)) return true;
  if (change === 'unknown') return dead.includes(host);
  if (kind === 'label' || kind === 'taint')
    return removed.includes(host) || printed.includes(`set by hand for ${kind}s[${name}] on ${host}`);
  if (kind === 'Pod' || kind === 'emptyDir') return dead.includes(host) || reinstalled.includes(host) || printed.includes(name);
  return reinstalled.includes(host);
}

/** And the nodes that accept pods. */
async function readyWorkloads({ kubectl }: LabCluster): Promise<readonly string[]> {
  const row = '{.metadata.namespace}/{.metadata.name} {.spec.replicas} {.status.readyReplicas}{"\\n"}';
  const open = ['get', 'nodes', '--field-selector=spec.unschedulable=false', '-o', 'name'];
  const workloads = [
    'get',
    'deployments,statefulsets',
    '-A',
    '-l',
    'lab.trivet.dev/compare',
    '-o',
    `jsonpath={range .items[*]}${row}{end}`,
  ];
  const [rows, nodes] = await Promise.all([kubectl(workloads), kubectl(open)]);
  const ready = rows
    .split('\n')
    .map((line) => line.split(' '))
    .flatMap(([name = '', wanted, ready]) => (Number(ready) >= Number(wanted) ? [name] : []));
  return [...ready, ...(nodes.match(/\S+/g) ?? [])];
}

/** A probe may be late on a busy computer, so this one waits. */
async function unready(cluster: LabCluster, { ready }: Before, { failed, printed, dead = [], removed = [], reinstalled = [] }: Outcome) {
  if (failed || dead.length + removed.length + reinstalled.length > 0) return [];
  let lacking: readonly string[] = [];
  await until('the workloads are ready', 30, async () => {
    const now = await readyWorkloads(cluster);
    lacking = ready.filter((name) => !now.includes(name) && (name.startsWith('node/') || !printed.includes(name)));
    return lacking.length === 0;
  }).catch(() => undefined);
  return lacking.map((name) => `${name} is no longer ready`);
}

const onEach = ({ hosts, run }: LabCluster, role: string | undefined, script: string) =>
  Promise.all(
    hosts
      .filter((host) => role === undefined || host.role === role)
      .map(async (host) => ({ host: host.name, output: (await run(host, ['sh', '-c', `${script}\ntrue`])).trim() })),
  );

/** A backend that often misses PINGs stays UP for this long of its silence. */
const flickerMs = 2500;

/** By the log of trivet care, whose probes have monotonic times. */
async function earlyCuts(cluster: LabCluster, { at }: Before): Promise<readonly string[]> {
  const logs = await onEach(cluster, undefined, `journalctl -u trivet-care -o cat --since @${at} | grep '"from":'`);
  return logs.flatMap(({ host, output }) => {
    const changes = output.split('\n').flatMap((line) => parseJson(line) ?? []) as Change[];
    return changes.flatMap(({ backend, to, why, look }, index) => {
      const well = changes.slice(0, index).findLast((one) => one.backend === backend && one.from === 'UP');
      // Over HTTP/1.1, the log has no time of the last answer.
      const answeredMs = look.answeredMs ?? (well ? well.look.begunMs - flickerMs : Number.NEGATIVE_INFINITY);
      const silentMs = look.endedMs - answeredMs;
      const isEarly = to === 'DOWN' && why.startsWith('accepts connections') && silentMs < 4999;
      return isEarly ? [`${host} gave ${backend} up ${silentMs} ms after its last answer`] : [];
    });
  });
}

type Change = Record<'backend' | 'from' | 'to' | 'why', string> & {
  readonly look: Record<'begunMs' | 'endedMs', number> & { readonly answeredMs?: number };
};

/** A host that is off may have the only one. */
async function missingBackup(cluster: LabCluster): Promise<readonly string[]> {
  const found = await onEach(cluster, 'master', "find /var/lib/trivet-backup/snapshots -name '*.tar.gz' -mmin -1500 2> /dev/null");
  return found.length < 3 || found.some(({ output }) => output !== '') ? [] : ['no control-plane node has a recent backup'];
}

/** Of a stacked etcd. A host in maintenance has a kubectl that works, but no member. */
async function plainSecrets(cluster: LabCluster): Promise<readonly string[]> {
  const members = await onEach(cluster, 'master', 'curl -sf --max-time 5 http://127.0.0.1:2381/health');
  const master = cluster.hosts.find(({ name }) => members.some(({ host, output }) => host === name && output !== '')) ?? cluster.master;
  const pki = '/etc/kubernetes/pki/etcd';
  const script = `[ ! -e /etc/kubernetes/manifests/etcd.yaml ] || etcdctl --cacert ${pki}/ca.crt --cert ${pki}/healthcheck-client.crt --key ${pki}/healthcheck-client.key \\
  --endpoints https://127.0.0.1:2379 --command-timeout 60s get /registry/secrets/ --prefix -w json`;
  const { kvs = [] } = (parseJson(await cluster.run(master, ['sh', '-c', script])) ?? {}) as { kvs?: Record<'key' | 'value', string>[] };
  return kvs.filter(({ value }) => !atob(value).startsWith('k8s:enc:')).map(({ key }) => `${atob(key)} is plain text`);
}

/** The second pattern is the start of a key in base64, as a kubeconfig has it. */
const privateKey = /PRIVATE KEY-----(\\n|\s)+\w{20}|LS0tLS1CRUdJTi(BSU0Eg|BFQyB|BQUklW)/;

function keysInLogs(lab: string): readonly string[] {
  const logs = join(stateDirectory(), 'logs');
  return (existsSync(logs) ? readdirSync(logs) : [])
    .filter((name) => name.startsWith(`${lab}-`) && privateKey.test(readFileSync(join(logs, name), 'utf8')))
    .map((name) => `the log ${name} has a private key`);
}

async function leftKeys(cluster: LabCluster, { removed = [], dead = [] }: Outcome): Promise<readonly string[]> {
  if (removed.length === 0) return [];
  const nodes = await cluster.kubectl(['get', 'nodes', '-o', 'name']);
  const hosts = cluster.hosts.filter(({ name }) => removed.includes(name) && !dead.includes(name) && !nodes.includes(`node/${name}\n`));
  const files = await onEach(
    { ...cluster, hosts },
    undefined,
    "find /etc/kubernetes /var/lib/trivet-backup -name '*.key' -o -name '*.tar.gz' 2> /dev/null",
  );
  return files.flatMap(({ host, output }) => (output === '' ? [] : [`${host} was removed, and has ${output.replaceAll('\n', ', ')}`]));
}

async function allowedAgain(lab: string): Promise<readonly string[]> {
  const tried = [...(forbidden.get(lab) ?? [])].map(async ([what, works]) => ((await works()) ? [`${what} works again`] : []));
  return (await Promise.all(tried)).flat();
}

const ownApiserver =
  'curl -skf -A trivet --max-time 20 --cert /var/lib/kubelet/pki/kubelet-client-current.pem https://$(hostname -I | cut -d " " -f 1):6443';

/** By their caches, which may lag for a moment. */
async function differentData(cluster: LabCluster): Promise<readonly string[]> {
  const script = `${ownApiserver}/readyz > /dev/null && ${ownApiserver}'/api/v1/services?resourceVersion=0' | grep -o '"uid":"[^"]*' | sort | md5sum`;
  const differ = async () => {
    const serving = (await onEach(cluster, 'master', script)).filter(({ output }) => output !== '');
    return new Set(serving.map(({ output }) => output)).size > 1 ? [`the Services differ: ${JSON.stringify(serving)}`] : [];
  };
  return (await differ()).length === 0 ? [] : delay(3000).then(differ);
}

/** Only what is wrong both before and after status has run. */
async function falseHealth(cluster: LabCluster, file: string, text: string): Promise<readonly string[]> {
  const troubles = async () => {
    const row = '{.metadata.name} {.status.conditions[?(@.type=="Ready")].status}{"\\n"}';
    const nodes = (await cluster.kubectl(['get', 'nodes', '-o', `jsonpath={range .items[*]}${row}{end}`])).split('\n');
    const script = `[ ! -e /etc/kubernetes/manifests/kube-apiserver.yaml ] || ${ownApiserver}/readyz > /dev/null || echo unready`;
    const apiservers = (await onEach(cluster, 'master', script)).map(({ host, output }) => `${host} ${output}`);
    return [...nodes, ...apiservers].filter(
      (line) => / (False|Unknown|unready)$/.test(line) && text.includes(`name: ${line.split(' ')[0]}`),
    );
  };
  const first = await troubles();
  if (first.length === 0 || (await spawnTrivet(['status', '-f', file], { env: { TRIVET_TEST_QUIET: '1' } })).code !== 0) return [];
  return (await troubles()).filter((line) => first.includes(line)).map((line) => `status is healthy, but: ${line}`);
}
