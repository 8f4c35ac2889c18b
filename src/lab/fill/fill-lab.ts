/** Fills the cluster of a lab with what clusters in use have: workloads, extensions, changes by hand and files of other programs. */

import { setTimeout as delay } from 'node:timers/promises';
import { parse } from 'yaml';
import { hostScript } from '../../local/host-script.ts';
import type { Emit } from '../../model/event.ts';
import { Failure } from '../../model/failure.ts';
import { fieldsOf, recordsOf } from '../../model/json.ts';
import { compareLabel, type Inventory, readInventory, saveInventory } from './inventory.ts';
import { type LabCluster, openLabCluster } from './lab-cluster.ts';

const [hello, onOneNode] = ['trivet.dev/hello:v1', 'example.com/by-hand:v1'];

/** Adds what is missing, and saves and returns the inventory. Throws LAB, LAB_MISSING or KUBERNETES_UNREACHABLE. */
export async function fillLab(lab: string, { emit, signal }: { readonly emit: Emit; readonly signal?: AbortSignal }): Promise<Inventory> {
  const progress = (message: string, usualSeconds: number) => emit({ kind: 'progress', task: 'fill', message, usualSeconds });
  const cluster = await openLabCluster(lab, signal);
  const names = (await cluster.kubectl(['get', 'nodes', '-o', 'name'])).split('\n');
  const nodes = cluster.hosts.filter(({ name }) => names.includes(`node/${name}`));
  const workers = nodes.filter(({ role }) => role === 'worker');
  const withVolume = (workers.length > 0 ? workers : nodes).slice(0, 2).map(({ name }) => name);
  const [first] = withVolume;
  if (first === undefined) {
    throw new Failure('LAB', `no node of the cluster has the name of a host of lab ${lab}`, {
      remedy: `name the hosts as the lab does (${cluster.hosts.map(({ name }) => name).join(', ')}), and create the cluster again`,
    });
  }

  progress('writing files of other programs, and starting applications', 15);
  const hostFiles = hostScript('lab/fill/host-files.sh');
  await Promise.all(nodes.map((host) => cluster.run(host, ['sh', '-c', hostFiles, 'host-files', 'write', host.role])));
  const tag = ['ctr', '-n', 'k8s.io', 'images', 'tag', '--force', hello, onOneNode];
  for (const host of nodes) if (host.name === first) await cluster.run(host, tag);
  const review = JSON.stringify(hostScript('lab/fill/review.sh'));
  await apply(cluster, manifest('apps', { NODE: first, VOLUMES: String(withVolume.length), REVIEW: review }));
  // A pod is refused until the controllers have created this account.
  await cluster.kubectl(['-n', 'shop', 'wait', '--for=create', 'serviceaccount/default', '--timeout=60s']);
  await apply(
    cluster,
    withVolume.flatMap((NODE) => manifest('per-node', { NODE, IMAGE: NODE === first ? onOneNode : hello })),
  );
  const byHand = ['sh', '-c', hostScript('lab/fill/by-hand.sh'), 'by-hand', first, ...nodes.map(({ name }) => name)];
  const ca = await cluster.run(cluster.master, byHand);

  progress('adding a webhook, custom resources, an API that is down, and an unknown Node', 5);
  await apply(cluster, manifest('extensions', { CA: ca }));
  await cluster.kubectl(['-n', 'shop', 'delete', 'widget', 'stuck', '--wait=false']);
  await waitForWebhook(cluster);
  const inventory = await readInventory(cluster);
  await saveInventory(lab, inventory);
  return inventory;
}

/** Returns the objects of a file, with its `$NAME`s replaced and the label of the inventory. */
function manifest(name: string, values: Readonly<Record<string, string>>): readonly object[] {
  const text = hostScript(`lab/fill/${name}.yaml`).replace(/\$([A-Z]+)/g, (all, key: string) => values[key] ?? all);
  return recordsOf(parse(text)).map((object) => {
    const metadata = fieldsOf(object.metadata);
    return { ...object, metadata: { ...metadata, labels: { ...fieldsOf(metadata.labels), [compareLabel]: 'true' } } };
  });
}

async function apply({ kubectl }: LabCluster, items: readonly object[]): Promise<void> {
  const stdin = JSON.stringify({ apiVersion: 'v1', kind: 'List', items });
  await kubectl(['apply', '--server-side', '--force-conflicts', '--field-manager=example', '--validate=false', '-f', '-'], { stdin });
}

/** Only its denial proves that the apiserver has loaded the webhook, and reaches it. */
async function waitForWebhook({ kubectl }: LabCluster): Promise<void> {
  const metadata = { name: 'forbidden', namespace: 'shop', labels: { 'example.com/forbidden': 'true' } };
  const stdin = JSON.stringify({ apiVersion: 'v1', kind: 'Secret', metadata });
  let answer = '';
  for (const deadline = performance.now() + 60_000; performance.now() < deadline; await delay(500)) {
    answer = await kubectl(['create', '--dry-run=server', '--validate=false', '-f', '-'], { stdin }).catch((error: unknown) => {
      if (error instanceof Failure && error.code === 'LAB') return error.message;
      throw error;
    });
    if (answer.includes('this Secret is forbidden')) return;
  }
  throw new Failure('LAB', `the admission webhook does not work after 60 s: ${answer.trim()}`, {
    remedy: 'see why: kubectl -n policy logs deployment/webhook; then run the same command again',
  });
}
