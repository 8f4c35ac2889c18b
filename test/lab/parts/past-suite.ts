/** Deletes a namespace on a cluster whose changes are archived, looks at its past, and brings it back. */

import { existsSync, readFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import { expect } from 'vitest';
import { requireHost, requireLab } from '../../../src/lab/lab-file.ts';
import { quote } from '../../../src/model/quote.ts';
import { commandClock, outputOf, trivet, trivetOk, until } from '../on-lab.ts';
import { addonLab } from './addon-lab.ts';

export async function timed(work: () => Promise<unknown>): Promise<number> {
  const start = commandClock();
  await work();
  return (commandClock() - start) / 1000;
}

/** Returns the present moment, once the archive holds it. */
export async function archivedNow(file: string): Promise<string> {
  let now = new Date(Date.now() + 1000);
  await until(
    'the archive holds this moment',
    45,
    async () => {
      const { from, to } = JSON.parse(await trivetOk('backup', 'list', '-f', file, '-o', 'json')).archive.at(-1);
      if (new Date(from) > now) now = new Date();
      return Date.parse(to) > now.getTime() + 1000;
    },
    1500,
  );
  return now.toISOString();
}

function objects(namespace: string, count: number) {
  const object = (apiVersion: string, kind: string, name: string, rest: object) => ({
    apiVersion,
    kind,
    metadata: { name, namespace },
    ...rest,
  });
  const pods = (app: string, more = {}) => ({
    selector: { matchLabels: { app } },
    template: {
      metadata: { labels: { app } },
      spec: { terminationGracePeriodSeconds: 1, containers: [{ name: app, image: 'trivet.dev/hello:v1', ...more }] },
    },
  });
  const disk = { accessModes: ['ReadWriteOnce'], storageClassName: namespace };
  const claim = { metadata: { name: 'data' }, spec: { ...disk, resources: { requests: { storage: '1Mi' } } } };
  return [
    object('v1', 'Namespace', namespace, {}),
    object('v1', 'PersistentVolume', namespace, {
      spec: { ...disk, capacity: { storage: '1Mi' }, hostPath: { path: `/run/${namespace}` } },
    }),
    object('apps/v1', 'Deployment', 'web', { spec: pods('web') }),
    object('apps/v1', 'StatefulSet', 'db', {
      spec: {
        ...pods('db', { volumeMounts: [{ name: 'data', mountPath: '/data' }] }),
        volumeClaimTemplates: [claim],
        persistentVolumeClaimRetentionPolicy: { whenDeleted: 'Delete' },
      },
    }),
    object('v1', 'Service', 'web', { spec: { type: 'NodePort', selector: { app: 'web' }, ports: [{ port: 8080 }] } }),
    object('v1', 'Secret', 'db', { stringData: { password: 'first' } }),
    ...Array.from({ length: count }, (_, index) => object('v1', 'ConfigMap', `setting-${index}`, { data: { text: `设置 ${index}` } })),
  ];
}

/** With 200 objects. Returns the figures. */
export async function bringNamespaceBack(name: string) {
  const { file, run, kubectl } = addonLab(name);
  const namespace = `past-${Date.now()}`;
  const inside = (args: string) => kubectl(`-n ${namespace} ${args}`);
  const list = JSON.stringify({ apiVersion: 'v1', kind: 'List', items: objects(namespace, 193) });
  await outputOf(
    name,
    'm1',
    `printf %s ${quote([list])} | kubectl --kubeconfig /etc/kubernetes/admin.conf apply --server-side --field-manager=deployer -f -`,
  );
  const state = async () => {
    for (const one of ['deployment/web', 'statefulset/db']) await inside(`rollout status ${one} --timeout=200s`);
    return inside(
      `get deploy,sts,svc,secret,cm,pvc,sa -o 'jsonpath={range .items[*]}{.metadata.name} {.spec} {.data} {.imagePullSecrets}{"\\n"}{end}'`,
    );
  };
  await state();
  await inside(`patch serviceaccount default -p '{"imagePullSecrets":[{"name":"db"}]}'`);
  await inside(`patch secret db --field-manager=rotation -p '{"stringData":{"password":"second"}}'`);
  const before = await state();
  const at = await archivedNow(file);
  // The API that is down keeps every namespace from ending.
  await kubectl(`delete namespace ${namespace} --wait=false`);
  await until('the namespace is empty', 60, async () => (await inside('get all,pvc,cm,secret,sa -o name')) === '');
  const finalized = JSON.stringify({ apiVersion: 'v1', kind: 'Namespace', metadata: { name: namespace } });
  await kubectl(`replace --raw /api/v1/namespaces/${namespace}/finalize -f - << END || true\n${finalized}\nEND`);
  const past = (...args: string[]) => trivetOk('past', ...args, '-f', file, '-n', namespace);
  await delay(2000);
  const then = (...args: string[]) => trivet(['past', '--at', at, '-f', file, '--', 'kubectl', '-n', namespace, ...args]);
  const firstAnswer = await timed(async () =>
    expect(await then('get', 'pods')).toMatchObject({ code: 0, stdout: expect.stringMatching(/db-0 +1\/1/) }),
  );
  expect(await then('delete', 'secret', 'db')).toMatchObject({ code: 1, stderr: expect.stringContaining('Forbidden') });
  expect(await past('log', 'secret/db')).toMatch(
    /created .* by deployer\n.*changed .* by rotation\n +data.password: "«secret»" → "«secret»"\n.*deleted .*\n$/,
  );
  expect(await past('diff', '--from', at)).toContain('deleted  statefulset.apps/db');
  let created: string[] = [];
  const seconds = await timed(async () => {
    ({ created } = JSON.parse(await run('past', 'restore', '-n', namespace, '--at', at, '-o', 'json')));
  });
  expect(await state()).toBe(before);
  expect(await inside("get pvc data-db-0 -o 'jsonpath={..ownerReferences[*].uid}'")).toBe(
    await inside("get sts db -o 'jsonpath={.metadata.uid}'"),
  );
  expect(await inside("get cm setting-0 -o 'jsonpath={..manager}'")).toBe('deployer');
  await inside('delete deployment/web statefulset/db');
  return { firstAnswer, namespace: { objects: created.length, seconds } };
}

/** Sets the keys of the cluster file for an archive on the SFTP server of w1; the next `up` starts it. */
export async function archiveOnWorker(name: string): Promise<void> {
  const { file, set, write } = addonLab(name);
  if (!existsSync(join(dirname(file), 'backup.key'))) await trivetOk('backup', 'key', join(dirname(file), 'backup.key'));
  const { address } = requireHost(await requireLab(name), 'w1');
  const known = `${address} ${await outputOf(name, 'w1', 'cat /etc/ssh/ssh_host_ed25519_key.pub')}`;
  const credentialsFile = write('sftp', `${readFileSync(join(dirname(file), 'key'))}${known}`);
  set('backup', { archive: true, copies: { url: `sftp://root@${address}/srv/copies`, credentialsFile, sealFile: 'backup.seal' } });
}
