/** What `past restore` brings back runs as before, and the archive keeps up. The bundle must have MetalLB. */

import { existsSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import { expect, test } from 'vitest';
import { etcdctl } from '../../../bench/parts/cluster-state.ts';
import { outputOf, trivetOk, until } from '../on-lab.ts';
import { metallb } from './load-balancer.ts';
import { definition, hello, object, outcomeLab, pods, report } from './outcome-lab.ts';
import { archivedNow, archiveOnWorker } from './past-suite.ts';

export function pastOutcomes(name: string, figures: Record<string, unknown>): void {
  const { file, set, run, kubectl, refusal, given, follow } = outcomeLab(name);

  test('an idle cluster stores few files, and a change of a user at once', async () => {
    const key = join(dirname(file), 'backup.key');
    if (!existsSync(key)) await trivetOk('backup', 'key', key);
    await archiveOnWorker(name);
    set('addons', [metallb]);
    await run('up');
    await until('a backup is copied', 120, async () => (await outputOf(name, 'w1', 'ls /srv/copies/backups')) !== '');
    await archivedNow(file);
    await delay(60_000);
    const filesInMinute = Number(await outputOf(name, 'w1', 'find /srv/copies/recent -type f -mmin -1 | wc -l'));
    const lags: number[] = [];
    for (const index of [1, 2, 3, 4, 5]) {
      const change = `annotate --overwrite namespace default lag=${index} -o 'jsonpath={.metadata.resourceVersion}'; date '+ %s.%N'`;
      const [revision = 0, at = 0] = (await kubectl(change)).split(' ').map(Number);
      await until('the change is stored', 15, async () => {
        const files = (await outputOf(name, 'w1', "stat -c '%n %.3Y' /srv/copies/recent/*")).matchAll(/_(\d+)-(\d+)_\S+ (\S+)/g);
        const found = [...files].find(([, first, last]) => Number(first) <= revision && revision <= Number(last));
        return found !== undefined && lags.push(Number(found[3]) - at) > 0;
      });
    }
    figures.archive = { filesInMinute, lagSeconds: Math.max(...lags) };
    expect(filesInMinute).toBeGreaterThan(0);
  });

  test('a namespace runs as before, and a claim that was made anew finds its way back', async () => {
    const namespace = `past-${Date.now()}`;
    const inside = (args: string) => kubectl(`-n ${namespace} ${args}`);
    const disk = (kind: string) => ({ accessModes: ['ReadWriteOnce'], storageClassName: `${namespace}-${kind}` });
    const claim = (kind: string) => ({ ...disk(kind), resources: { requests: { storage: '1Mi' } } });
    const volume = (kind: string, id: string) =>
      object('v1', 'PersistentVolume', id, { spec: { ...disk(kind), capacity: { storage: '1Mi' }, hostPath: { path: `/run/${id}` } } });
    const containers = [{ ...hello, volumeMounts: [{ name: 'data', mountPath: '/data' }] }];
    const service = (id: string) =>
      object('v1', 'Service', id, { spec: { type: 'LoadBalancer', selector: { app: 'db' }, ports: [{ port: 8080 }] } });
    const volumes = ['data', 'scratch'].flatMap((kind) => [1, 2].map((index) => volume(kind, `${namespace}-${kind}-${index}`)));
    // The first Service takes the address that MetalLB would choose later.
    await given(object('v1', 'Namespace', namespace), definition('Database'), service('first'), ...volumes);
    await kubectl("wait service first '--for=jsonpath={.status.loadBalancer.ingress}'");
    const own = [
      object('apps/v1', 'StatefulSet', 'db', {
        spec: { ...pods('db', { containers }), volumeClaimTemplates: [{ metadata: { name: 'data' }, spec: claim('data') }] },
      }),
      object('v1', 'Pod', 'scratch', {
        spec: { containers, volumes: [{ name: 'data', ephemeral: { volumeClaimTemplate: { spec: claim('scratch') } } }] },
      }),
      object('example.org/v1', 'Database', 'db'),
      service('db'),
    ];
    await given(...own.map((one) => ({ ...one, metadata: { ...one.metadata, namespace } })));
    await inside(report('database db', 'True'));
    await inside('rollout status statefulset/db --timeout=90s');
    await inside('wait pod scratch --for=condition=Ready --timeout=90s');
    const state = () => inside("get service/db pvc/data-db-0 -o 'jsonpath={.items[*].spec} {..ingress[*].ip}'");
    const before = await state();
    const restore = ['past', 'restore', '-n', namespace, '--at', await archivedNow(file)];
    await kubectl(`delete service/first namespace/${namespace} --wait=false`);
    await until('the namespace is empty', 90, async () => (await inside('get all,pvc,cm,sa,databases -o name')) === '');
    // The API that is down keeps every namespace from ending.
    await kubectl(
      `replace --raw /api/v1/namespaces/${namespace}/finalize -f - << END || true\n${JSON.stringify(object('v1', 'Namespace', namespace))}\nEND`,
    );
    expect(await refusal(...restore, '--workload-timeout', '3')).toContain('database.example.org/db: its controller has not reported');
    await inside(report('database db', 'True'));
    const { running } = JSON.parse(await run(...restore, '-o', 'json'));
    expect(running.toSorted()).toEqual(['database.example.org/db', 'pod/scratch', 'service/db', 'statefulset.apps/db']);
    expect(await state()).toBe(before);
    await outputOf(name, 'm1', `curl -sf --retry 5 --retry-all-errors -m 5 http://${before.split(' ').at(-1)}:8080/`);

    await inside('scale statefulset db --replicas=0');
    await inside('delete pvc data-db-0');
    await inside('scale statefulset db --replicas=1');
    await inside('rollout status statefulset/db --timeout=90s');
    const [, commands] =
      /has the volume \S+ now, and its former data are in the volume .* then: (.*)/.exec(await refusal(...restore)) ?? [];
    await inside('scale statefulset db --replicas=0');
    await follow(commands);
    await run(...restore);
    await inside('scale statefulset db --replicas=1');
    await inside('rollout status statefulset/db --timeout=90s');
    expect(await state()).toBe(before);
  });

  test('the recorder catches up with 200 MB of changes within the memory of its unit', async () => {
    const onMasters = (script: string) => Promise.all(['m1', 'm2', 'm3'].map((host) => outputOf(name, host, script)));
    const periods = async () => JSON.parse(await trivetOk('backup', 'list', '-f', file, '-o', 'json')).archive.length;
    await archivedNow(file);
    const before = await periods();
    await onMasters('systemctl stop trivet-recorder');
    const write = `for _ in $(seq 50); do yes | head -c 1000000 | ${etcdctl} put /large || exit; done`;
    for (const _ of [1, 2, 3, 4]) await outputOf(name, 'm1', write);
    await onMasters('systemctl start trivet-recorder');
    const revision = Number(/"revision":(\d+)/.exec(await outputOf(name, 'm1', `${etcdctl} del /large -w json`))?.[1]);
    await until('all is stored', 120, async () =>
      [...(await outputOf(name, 'w1', 'ls /srv/copies/recent')).matchAll(/_\d+-(\d+)_/g)].some(([, last]) => Number(last) >= revision),
    );
    const peaks = await onMasters("awk '/VmHWM/ { print $2 / 1024 }' /proc/$(systemctl show -P MainPID trivet-recorder)/status");
    console.log(`peak memory of the recorders: ${peaks.join(', ')} MB`);
    expect(Math.max(...peaks.map(Number))).toBeLessThan(500);
    expect([await periods(), await onMasters('systemctl show -P NRestarts trivet-recorder')]).toEqual([before, ['0', '0', '0']]);
  });
}
