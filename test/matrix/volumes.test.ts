/** The recipe for Velero in docs/data.md; Longhorn's and Rook's definitions, with this test as their controller. About 10 minutes, and Velero's compilation. */

import { spawn } from 'node:child_process';
import { randomUUID } from 'node:crypto';
import { mkdirSync, readFileSync, rmSync, symlinkSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { beforeAll, expect, onTestFinished, test } from 'vitest';
import { parse } from 'yaml';
import { enterLab, runInLab } from '../../src/lab/run-in-lab.ts';
import { runTool } from '../../src/lab/run-tool.ts';
import { cacheDirectory } from '../../src/local/directories.ts';
import { packageRoot } from '../../src/local/package-root.ts';
import { runLocal } from '../../src/local/run-local.ts';
import { outputOf, testBundle, trivet } from '../lab/on-lab.ts';
import { apply, archives, bundle, dataLab, file, kubectl, lab, postgresImage, refusal, run, write } from '../lab/parts/data-lab.ts';

dataLab();
const built = join(cacheDirectory(), 'build', 'velero-images');
const home = dirname(file);
const bucket = join(home, 'storage/volumes');
const env = { PATH: `${built}:${home}/bin:${process.env.PATH}`, KUBECONFIG: join(home, 'admin.conf') };
const sleeper = () => ({ name: 'main', image: postgresImage(), command: ['sleep', '1d'] });

async function shell(script: string): Promise<string> {
  const { code, stdout, stderr } = await runInLab(lab, ['bash', '-ec', script], { cwd: home, env, timeoutSeconds: 600 });
  expect(code, `${script}\n${stdout}\n${stderr}`).toBe(0);
  return stdout;
}

beforeAll(async () => {
  await runTool(['bash', join(import.meta.dirname, '../lab/parts/velero-images.sh'), built], { timeoutSeconds: 3000 });
  write(
    'admin.conf',
    (await outputOf(lab, 'm1', 'cat /etc/kubernetes/admin.conf')).replace(/server: .*/, 'server: https://192.0.2.11:6443'),
  );
  for (const directory of [join(home, 'bin'), dirname(bucket)]) rmSync(directory, { recursive: true, force: true });
  for (const directory of [join(home, 'bin'), bucket]) mkdirSync(directory, { recursive: true });
  symlinkSync(join(await testBundle(), 'binaries/kube'), join(home, 'bin/kubectl'));
}, 60 * 60_000);

test('Velero brings a volume of local-path back, also after the namespace and Velero itself are gone', {
  timeout: 30 * 60_000,
}, async () => {
  await bundle(...archives, ...['server', 'plugin'].flatMap((name) => ['--image', join(built, `${name}.tar`)]));
  await run('up');
  const [program = '', ...args] = enterLab(lab, [join(built, 'versitygw'), '--port', '192.0.2.1:7070', 'posix', dirname(bucket)]);
  const server = spawn(program, args, { env: { ...process.env, ROOT_ACCESS_KEY: 'lab', ROOT_SECRET_KEY: 'practice' }, stdio: 'ignore' });
  onTestFinished(() => void server.kill('SIGKILL'));
  write('storage.ini', '[default]\naws_access_key_id=lab\naws_secret_access_key=practice\n');
  write('repository.key', `${randomUUID()}\n`);
  const page = readFileSync(join(packageRoot(), 'docs/data.md'), 'utf8').replace('https://s3.example.org', 'http://192.0.2.1:7070');
  const [install = '', copy = '', rehearse = ''] = [...page.matchAll(/```sh\n([^`]*velero[^`]*)```/g)].map(([, text]) => text);

  const labels = { app: 'files' };
  const claim = { metadata: { name: 'data' }, spec: { accessModes: ['ReadWriteOnce'], resources: { requests: { storage: '1Gi' } } } };
  const containers = [{ ...sleeper(), volumeMounts: [{ name: 'data', mountPath: '/data' }] }];
  const template = { metadata: { labels }, spec: { containers, terminationGracePeriodSeconds: 1 } };
  await apply(
    { apiVersion: 'v1', kind: 'Namespace', metadata: { name: 'files' } },
    {
      ...{ apiVersion: 'apps/v1', kind: 'StatefulSet', metadata: { name: 'files', namespace: 'files' } },
      spec: { selector: { matchLabels: labels }, template, volumeClaimTemplates: [claim] },
    },
  );
  const inPod = (namespace: string, script: string) =>
    shell(`kubectl -n ${namespace} rollout status sts/files >&2; kubectl -n ${namespace} exec files-0 -c main -- sh -c '${script}'`);
  const text = randomUUID();
  await inPod('files', `echo ${text} > /data/letter`);
  await shell(install);
  expect(await shell(copy)).toContain('status: Completed');
  expect((await runLocal(['grep', '-rl', text, bucket])).stdout).toBe('');
  await inPod('files', 'echo later > /data/letter');
  expect(await shell(rehearse)).toContain('status: Completed');
  expect([await inPod('rehearsal', 'cat /data/letter'), await inPod('files', 'cat /data/letter')]).toEqual([`${text}\n`, 'later\n']);

  const forget = `velero uninstall --force; kubectl delete namespace files rehearsal
    kubectl delete pv $(kubectl get pv | awk '$6 ~ /data-files-0/ { print $1 }')`;
  await shell(`${forget}\n${install}\nuntil velero backup get first; do sleep 5; done`);
  expect(await shell(rehearse.replace(/--namespace-mappings \S+/, ''))).toContain('status: Completed');
  expect(await inPod('files', 'cat /data/letter')).toBe(`${text}\n`);
  await shell(forget.replace(' rehearsal', ''));
});

const degraded = { PG_DEGRADED: { message: 'Degraded data redundancy', severity: 'HEALTH_WARN' } };

test.for([
  {
    ...{ name: 'volumes.longhorn.io', app: 'longhorn-manager', lacks: 'without iscsid' },
    ...{ module: 'github.com/longhorn/longhorn-manager@v1.13.1', path: 'k8s/crds.yaml' },
    states: [{ robustness: 'degraded' }, { robustness: 'healthy' }],
  },
  {
    ...{ name: 'cephclusters.ceph.rook.io', app: 'rook-ceph-operator', lacks: 'without the kernel module rbd' },
    ...{ module: 'github.com/rook/rook@v1.21.5', path: 'deploy/examples/crds.yaml' },
    states: [{ ceph: { health: 'HEALTH_WARN', details: degraded } }, { ceph: { health: 'HEALTH_OK', details: null } }],
  },
])('$name: a node that its owner has cordoned waits for the replicas, and doctor names what the hosts lack', async (store) => {
  const { name, app, lacks, module, path, states } = store;
  const { Dir: source } = JSON.parse((await runLocal(['go', 'mod', 'download', '-json', module])).stdout);
  const documents = readFileSync(join(source, path), 'utf8').replace(/\{\{.*\}\}/g, '');
  const definition = parse(documents.split(/^---/m).find((one) => one.includes(`name: ${name}`)) ?? '');
  await shell(
    `kubectl create -f ${write('definition.json', JSON.stringify(definition))}; kubectl wait --for condition=Established crd/${name}`,
  );
  onTestFinished(() => shell(`kubectl uncordon m2; kubectl delete crd/${name} deployment/${app}`).then(() => undefined));
  const { group, names, versions } = definition.spec;
  const metadata = { name: app, labels: { app } };
  const pod = { containers: [sleeper()], nodeSelector: { 'kubernetes.io/hostname': 'm2' }, terminationGracePeriodSeconds: 1 };
  await apply(
    { apiVersion: `${group}/${versions[0].name}`, kind: names.kind, metadata, spec: {} },
    {
      apiVersion: 'apps/v1',
      kind: 'Deployment',
      metadata,
      spec: { selector: { matchLabels: { app } }, template: { metadata, spec: pod } },
    },
  );
  const [short, healthy] = states.map(
    (status) => `patch ${name} ${app} --subresource status --type merge -p '${JSON.stringify({ status })}'`,
  );
  await shell(`kubectl ${short}; kubectl rollout status deployment/${app}; kubectl cordon m2`);
  const isShort = new RegExp(`${name}\\s+default/${app}\\s+is\\s+short`);
  expect(await refusal('maintenance', 'start', 'm2', '--workload-timeout', '5')).toMatch(isShort);
  expect(await kubectl(`get pods -l app=${app}`)).toContain('Running');
  expect((await trivet(['doctor', '-f', file, '-o', 'json'])).stdout).toContain(lacks);
  expect((await trivet(['status', '-f', file])).stdout).toMatch(isShort);
  await kubectl(healthy ?? '');
  expect((await trivet(['status', '-f', file])).stdout).not.toMatch(isShort);
});
