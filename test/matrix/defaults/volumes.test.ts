/** Data outlive their claims, and `up` names what goes with a change of an add-on. TRIVET_ADDON_BUNDLE: a bundle with local-path and metallb. */

import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { healthyStatus, outputOf, trivet, until } from '../../lab/on-lab.ts';
import { defaultsLab } from '../../lab/parts/defaults-lab.ts';
import { hello, object, pods } from '../../lab/parts/outcome-lab.ts';
import { archivedNow, archiveOnWorker } from '../../lab/parts/past-suite.ts';

const { name, file, set, run, kubectl, given, follow, refusal, write, bundle } = defaultsLab();
const claim = { accessModes: ['ReadWriteOnce'], resources: { requests: { storage: '1Gi' } } };
const onWorker = { nodeSelector: { 'kubernetes.io/hostname': 'w1' }, terminationGracePeriodSeconds: 0 };
const mounting = () => ({
  ...onWorker,
  containers: [{ ...hello, volumeMounts: [{ name: 'data', mountPath: '/data' }] }],
});
const database = () =>
  object('apps/v1', 'StatefulSet', 'db', {
    spec: { ...pods('db', mounting()), volumeClaimTemplates: [{ metadata: { name: 'data' }, spec: claim }] },
  });
const field = (what: string, path: string) => kubectl(`get ${what} -o 'jsonpath={${path}}'`);
const isGone = async (what: string) => (await kubectl(`get ${what} --ignore-not-found -o name`)) === '';
const exists = async (path: string) => (await outputOf(name, 'w1', `[ ! -e ${path} ] || echo yes`)) === 'yes';

/** `end` takes back what the test has changed in the cluster file. */
async function withImages(end: () => Promise<unknown>): Promise<void> {
  const text = readFileSync(file, 'utf8');
  onTestFinished(async () => {
    await end().finally(() => writeFileSync(file, text));
    await run('up');
    await healthyStatus(file);
  }, 300_000);
  if (process.env.TRIVET_ADDON_BUNDLE) set('bundle', process.env.TRIVET_ADDON_BUNDLE);
  else await bundle('--helm', '--addon', 'local-path', '--addon', 'metallb');
}

/** The API that is down keeps every namespace from ending. */
async function deleteNamespace(namespace: string): Promise<void> {
  await kubectl(`delete namespace ${namespace} --wait=false --ignore-not-found`);
  await until('the namespace is empty', 60, async () => (await kubectl(`-n ${namespace} get all,pvc,cm,sa,quota -o name`)) === '');
  const ended = JSON.stringify(object('v1', 'Namespace', namespace));
  await kubectl(`replace --raw /api/v1/namespaces/${namespace}/finalize -f - << END || true\n${ended}\nEND`);
}

async function volumeOf(namespace: string, claimName: string) {
  const volume = await field(`-n ${namespace} pvc ${claimName}`, '.spec.volumeName');
  return { volume, directory: await field(`pv ${volume}`, '.spec.local.path') };
}

test('a deleted namespace keeps its files, and past restore runs it as before', async () => {
  const namespace = `kept-${Date.now()}`;
  const inside = (args: string) => kubectl(`-n ${namespace} ${args}`);
  const create = (...items: ReturnType<typeof object>[]) =>
    given(...items.map((one) => ({ ...one, metadata: { ...one.metadata, namespace } })));
  await withImages(async () => {
    await deleteNamespace(namespace);
    set('backup', { copies: 'none' });
    await run('addon', 'remove', 'local-path', '--delete-data');
    await deleteNamespace('local-path-storage');
    await outputOf(name, 'w1', 'rm -rf /srv/copies');
    expect(await outputOf(name, 'm1', "systemctl list-units --all --no-legend 'trivet-ephemeral*'")).toBe('');
  });
  await archiveOnWorker(name);
  await run('addon', 'add', 'local-path');

  // The class as former versions made it.
  const { parameters: _, ...present } = JSON.parse(await kubectl('get storageclass local-path -o json'));
  await kubectl(`replace --force -f - << 'END'\n${JSON.stringify({ ...present, reclaimPolicy: 'Delete' })}\nEND`);
  const scratch = (id: string) =>
    object('v1', 'Pod', id, { spec: { ...mounting(), volumes: [{ name: 'data', ephemeral: { volumeClaimTemplate: { spec: claim } } }] } });
  await given(object('v1', 'Namespace', namespace));
  await create(database(), scratch('old'), object('apps/v1', 'Deployment', 'web', { spec: { ...pods('web', onWorker), replicas: 2 } }));
  for (const one of ['statefulset/db', 'deployment/web']) await inside(`rollout status ${one} --timeout=90s`);
  await inside('wait pod old --for=condition=Ready --timeout=90s');
  await inside('rollout pause deployment web');
  await inside('set image deployment web hello=trivet.dev/hello:unfinished');
  const { volume, directory } = await volumeOf(namespace, 'data-db-0');
  await outputOf(name, 'w1', `head -c 3M /dev/urandom > ${directory}/rows`);
  const policy = (id: string) => field(`pv ${id}`, '.spec.persistentVolumeReclaimPolicy');
  expect(await policy(volume)).toBe('Delete');
  await run('addon', 'add', 'local-path', '--again');
  expect([await field('storageclass local-path', '.reclaimPolicy'), await policy(volume)]).toEqual(['Retain', 'Retain']);

  await create(scratch('new'));
  await inside('wait pod new --for=condition=Ready --timeout=90s');
  const ephemeral = [await volumeOf(namespace, 'old-data'), await volumeOf(namespace, 'new-data')];
  await inside('delete pod old new');
  const restore = ['past', 'restore', '-n', namespace, '--at', await archivedNow(file)];
  await deleteNamespace(namespace);
  const { findings } = JSON.parse((await trivet(['doctor', '-f', file, '-o', 'json'])).stdout);
  const released = findings.filter(({ check }: { check: string }) => check === 'released-volumes');
  expect(released).toMatchObject([{ host: 'w1', message: expect.stringMatching(`${volume} .* ${namespace}/data-db-0 takes 3.\\dM`) }]);

  await run(...restore, '--workload-timeout', '60');
  expect([await volumeOf(namespace, 'data-db-0'), await exists(`${directory}/rows`)]).toEqual([{ volume, directory }, true]);
  expect(await field(`-n ${namespace} pods -l app=web`, '.items[*].spec.containers[0].image')).toBe(`${hello.image} ${hello.image}`);
  expect(await field(`-n ${namespace} deployment web`, '.spec.paused} {.status.readyReplicas} {..image')).toBe(
    'true 2 trivet.dev/hello:unfinished',
  );
  for (const one of ephemeral)
    await until('the ephemeral volume is gone', 75, async () => (await isGone(`pv ${one.volume}`)) && !(await exists(one.directory)));

  await inside('delete statefulset/db pvc/data-db-0');
  await follow(released[0].remedy.replace(/^.*?: /, ''));
  await until('the freed volume is gone', 30, async () => (await isGone(`pv ${volume}`)) && !(await exists(directory)));
  expect(await refusal(...restore)).toMatch(/data-db-0 would come back WITHOUT ITS DATA.*--empty-volumes/s);
  expect(await isGone(`-n ${namespace} statefulset/db pvc/data-db-0`)).toBe(true);

  // The pod is refused, so the command waits for it.
  await inside('create quota none --hard=pods=0');
  const started = Promise.withResolvers<number>();
  const waiting = trivet([...restore, '--empty-volumes', '-f', file, '-y'], { started: started.resolve });
  await until('the StatefulSet is back', 45, async () => (await field(`-n ${namespace} statefulset db`, '.status.replicas')) === '0');
  await inside('wait statefulset db --for=jsonpath={.status.observedGeneration}=1');
  process.kill(await started.promise, 'SIGINT');
  expect(await waiting).toMatchObject({ code: 130, stderr: expect.stringContaining('error INTERRUPTED') });
});

test('a chart: a corrected StatefulSet starts, and up names what its hooks replace and the addresses that move', async () => {
  const chart = join(dirname(file), 'store');
  const service = (id: string, annotations = {}) => ({
    ...object('v1', 'Service', id, { spec: { type: 'LoadBalancer', selector: { app: 'db' }, ports: [{ port: 8080 }] } }),
    metadata: { name: id, annotations },
  });
  const version = (container: object, address: string, pool: string, timeoutSeconds: number) => {
    const metadata = { name: 'uploads', annotations: { 'helm.sh/hook': 'pre-install,pre-upgrade' } };
    const objects = [
      { ...object('v1', 'PersistentVolumeClaim', 'uploads', { spec: claim }), metadata },
      object('apps/v1', 'StatefulSet', 'db', { spec: pods('db', { ...onWorker, containers: [{ ...hello, ...container }] }) }),
      service('pinned', { 'metallb.io/loadBalancerIPs': address }),
    ];
    write('store/templates/all.yaml', objects.map((one) => JSON.stringify(one)).join('\n---\n'));
    set('addons', [
      { name: 'metallb', addresses: [pool] },
      { name: 'store', chart, timeoutSeconds },
    ]);
  };
  mkdirSync(join(chart, 'templates'), { recursive: true });
  write('store/Chart.yaml', 'apiVersion: v2\nname: store\nversion: 1.0.0\n');
  await withImages(async () => {
    await run('addon', 'remove', 'store', 'metallb', '--delete-data');
    await Promise.all([kubectl('delete pvc uploads --ignore-not-found'), deleteNamespace('metallb-system')]);
  });
  version({ command: ['/typo'] }, '192.0.2.238', '192.0.2.229-192.0.2.239', 10);
  expect(await refusal('up')).toContain('StatefulSet db has 0 of 1 ready');
  await given(service('floating'));
  await kubectl("wait service floating '--for=jsonpath={.status.loadBalancer.ingress[0].ip}=192.0.2.229'");

  version({}, '192.0.2.239', '192.0.2.232-192.0.2.239', 60);
  expect(JSON.parse(await run('up', '-o', 'json')).destroys).toEqual([
    'PersistentVolumeClaim default/uploads, with its data: a hook of the chart of store replaces it',
    'of the Service default/pinned: the address 192.0.2.238, which becomes 192.0.2.239',
    'of the Service default/floating: the address 192.0.2.229, which becomes 192.0.2.232',
  ]);
  expect(await field('service pinned floating', '..ingress[0].ip')).toBe('192.0.2.239 192.0.2.232');
  expect(await field('statefulset db', '.status.readyReplicas')).toBe('1');
});

test('an add-on does not start on an empty volume in place of its data, and --delete-data erases them', async () => {
  await withImages(async () => {
    await run('addon', 'remove', 'local-path', '--delete-data');
    await deleteNamespace('local-path-storage');
  });
  set('addons', ['local-path', { name: 'store', manifests: [write('store.yaml', JSON.stringify(database()))] }]);
  await run('up');
  const data = await volumeOf('default', 'data-db-0');
  await kubectl('delete statefulset/db pvc/data-db-0');
  await kubectl(`wait pv ${data.volume} '--for=jsonpath={.status.phase}=Released'`);
  const [, giveBack] = /would start empty.*?to use them: (.*?);/s.exec(await refusal('addon', 'add', 'store', '--again')) ?? [];
  await follow(giveBack);
  await run('addon', 'add', 'store', '--again');
  expect(await volumeOf('default', 'data-db-0')).toEqual(data);
  await run('addon', 'remove', 'store', '--delete-data');
  await until('the files are erased', 30, async () => !(await exists(data.directory)));
});
