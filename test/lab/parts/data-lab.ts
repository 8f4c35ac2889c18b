/** The lab of the stories about data: four nodes that all run pods, with CloudNativePG and local-path. They share it if it is kept. */

import { spawn } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { beforeAll, expect } from 'vitest';
import { parse, stringify } from 'yaml';
import { labDown } from '../../../src/lab/lab-down.ts';
import { labUp } from '../../../src/lab/lab-up.ts';
import { enterLab, runInLab } from '../../../src/lab/run-in-lab.ts';
import { runTool } from '../../../src/lab/run-tool.ts';
import { cacheDirectory } from '../../../src/local/directories.ts';
import { quote } from '../../../src/model/quote.ts';
import { emit, onHost, outputOf, testBundle, until } from '../on-lab.ts';
import { addonLab } from './addon-lab.ts';
import { endLabAfterAll, keptLab } from './end-lab.ts';

export const lab = 'data';
export const hosts = ['m1', 'm2', 'm3', 'w1'];
export const { file, set, run, write, bundle, refusal } = addonLab(lab);

const built = join(cacheDirectory(), 'build', 'database-images');
export const archives = ['operator', 'postgresql'].flatMap((name) => ['--image', join(built, `${name}.tar`)]);
export const postgresImage = () => readFileSync(join(built, 'complete'), 'utf8').trim();

/** Needs Go in PATH, where `npm run stories` puts it. `base`: returns the bundle, after it has set the version if that is not the default. */
export function dataLab(base: () => Promise<string> = testBundle): void {
  beforeAll(async () => {
    await runTool(['bash', join(import.meta.dirname, 'database-images.sh'), built], { timeoutSeconds: 3000 });
    if ((await keptLab(lab)) !== undefined) return;
    await labDown(lab, { emit });
    await labUp({ name: lab, shape: { masters: 3, workers: 1, etcd: 0, lb: 0 }, emit });
    set('bundle', await base());
    const { spec } = parse(readFileSync(file, 'utf8'));
    set(
      'hosts',
      spec.hosts.map((host: { roles: string[] }) => ({ ...host, roles: [...new Set([...host.roles, 'worker'])] })),
    );
    set('addons', ['local-path', { name: 'operator', manifests: [join(built, 'cnpg.yaml')], images: [postgresImage()] }]);
    await bundle(...archives);
    await run('up');
  }, 120 * 60_000);
  endLabAfterAll(lab, file);
}

/** On the first control-plane node that is on, unless that is `except`. */
export async function kubectl(args: string, except = ''): Promise<string> {
  for (const host of hosts.slice(0, 3).filter((one) => one !== except)) {
    const isOn = await onHost(lab, host, 'true', 10).then(
      ({ code }) => code === 0,
      () => false,
    );
    if (isOn) return outputOf(lab, host, `kubectl --kubeconfig /etc/kubernetes/admin.conf ${args}`);
  }
  throw new Error('no control-plane node is on');
}

export const apply = (...objects: object[]) => kubectl(`apply -f - <<'END'\n${objects.map((one) => stringify(one)).join('---\n')}END`);

const metadata = (name: string) => ({ name, namespace: 'db' });

/** As docs/data.md has it, and a node port for the client. */
export async function installDatabase(): Promise<void> {
  const objects = [
    { apiVersion: 'v1', kind: 'Namespace', metadata: { name: 'db' } },
    {
      apiVersion: 'v1',
      kind: 'Secret',
      metadata: metadata('app'),
      type: 'kubernetes.io/basic-auth',
      stringData: { username: 'app', password: 'practice' },
    },
    {
      apiVersion: 'postgresql.cnpg.io/v1',
      kind: 'Cluster',
      metadata: metadata('pg'),
      spec: {
        instances: 3,
        imageName: postgresImage(),
        postgresql: { synchronous: { method: 'any', number: 1 } },
        affinity: { podAntiAffinityType: 'required' },
        storage: { size: '1Gi' },
        bootstrap: {
          initdb: {
            secret: { name: 'app' },
            postInitApplicationSQL: ['create table rows (n bigint primary key)', 'grant all on rows to app'],
          },
        },
      },
    },
    {
      apiVersion: 'v1',
      kind: 'Service',
      metadata: metadata('client'),
      spec: {
        type: 'NodePort',
        selector: { 'cnpg.io/cluster': 'pg', 'cnpg.io/instanceRole': 'primary' },
        ports: [{ port: 5432, nodePort: 30432 }],
      },
    },
  ];
  const manifests = [write('database.yaml', objects.map((one) => stringify(one)).join('---\n'))];
  const { addons } = parse(readFileSync(file, 'utf8')).spec;
  set('addons', [...addons.slice(0, 2), { name: 'database', manifests, timeoutSeconds: 900 }]);
  await run('up');
  await allInstances();
}

export function allInstances(): Promise<number> {
  const state = () => kubectl("-n db get clusters.postgresql.cnpg.io pg -o 'jsonpath={.status.readyInstances} {.status.phase}'");
  return until('three instances are ready', 120, async () => (await state()) === '3 Cluster in healthy state', 3000);
}

export const nodesOf = async (selector: string, except = '') =>
  (await kubectl(`get pods -A -l ${selector} -o 'jsonpath={.items[*].spec.nodeName}'`, except)).split(' ');
export const primaryNode = async () => (await nodesOf('cnpg.io/instanceRole=primary'))[0] ?? '';

const addresses = ['11', '12', '13', '21'].map((last) => `192.0.2.${last}`).join(',');
const psql = `PGPASSWORD=practice psql -qAtX -v ON_ERROR_STOP=1 'host=${addresses} port=30432 user=app connect_timeout=2 tcp_user_timeout=2000 keepalives_idle=1 keepalives_interval=1'`;

/** For --client and --client-stored. Each row is the time in milliseconds. */
export const client = {
  writes: quote([
    'bash',
    '-c',
    `while :; do while echo "insert into rows values ($(( \${EPOCHREALTIME/./} / 1000 ))) returning n;"; do sleep 0.2; done | ${psql}; sleep 0.2; done`,
  ]),
  stored: `${psql} -c 'select n from rows'`,
};

/** Returns the longest time between two commits, in seconds, once the client commits again after the work. No row may be lost. */
export async function underClient(work: (committedSince: (ms: number) => boolean) => Promise<unknown>): Promise<number> {
  const [program = '', ...args] = enterLab(lab, ['sh', '-c', client.writes]);
  const child = spawn(program, args, { detached: true, stdio: ['ignore', 'pipe', 'ignore'] });
  const commits: { row: number; at: number }[] = [];
  createInterface({ input: child.stdout }).on('line', (line) => commits.push({ row: Number(line), at: Date.now() }));
  const committedSince = (ms: number) => (commits.at(-1)?.row ?? 0) > ms;
  const commitsAgain = (ms = Date.now()) => until('the client commits', 60, async () => committedSince(ms), 200);
  try {
    await commitsAgain();
    await work(committedSince);
    await commitsAgain();
  } finally {
    process.kill(-Number(child.pid), 'SIGKILL');
  }
  const stored = new Set((await runInLab(lab, ['sh', '-c', client.stored])).stdout.split('\n').map(Number));
  expect(commits.filter(({ row }) => !stored.has(row))).toEqual([]);
  const gap = commits.reduce((most, { at }, index) => Math.max(most, at - (commits[index - 1]?.at ?? at)), 0) / 1000;
  console.log(`${commits.length} rows, none lost; the longest gap: ${gap} s`);
  return gap;
}
