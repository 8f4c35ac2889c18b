/** Every command that changes a cluster, with every kind of wrong cluster file, on fake hosts. */

import { globSync } from 'node:fs';
import { mkdtemp, readFile, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { apiObject } from '../../../src/archive/past/resources.ts';
import { timeStamp } from '../../../src/components/backup/backup-paths.ts';
import { restoreRecordPath } from '../../../src/components/backup/restore-record.ts';
import { storedBackups } from '../../../src/components/backup/stored-backups.ts';
import { clusterFilePath } from '../../../src/components/cluster-file/cluster-file.ts';
import { upgradeRecordPath } from '../../../src/components/kubeadm/upgrade-record.ts';
import { foundCluster } from '../../../src/components/nodes/found-cluster.ts';
import { addEndpointName, runUnit } from '../../../src/health/doctor/fixes.ts';
import { packageRoot } from '../../../src/local/package-root.ts';
import { Failure } from '../../../src/model/failure.ts';
import { moveRecordPath } from '../../../src/model/receipt.ts';
import { Secret } from '../../../src/model/secret.ts';
import { decideRenewal } from '../../../src/operations/certificates/decide.ts';
import type { Site } from '../../../src/operations/decision.ts';
import { decideDefrag } from '../../../src/operations/defrag/decide.ts';
import { decideMove } from '../../../src/operations/endpoint-move/decide.ts';
import { decideFence } from '../../../src/operations/fence/decide.ts';
import { decideFix } from '../../../src/operations/fix/decide.ts';
import { decideMaintenance, decideReboot, decideReturn } from '../../../src/operations/maintenance/decide.ts';
import { decideStart, decideStop } from '../../../src/operations/maintenance/decide-power.ts';
import { decideRemove } from '../../../src/operations/members/decide-remove.ts';
import { decideReplace } from '../../../src/operations/members/decide-replace.ts';
import { decidePastRestore } from '../../../src/operations/past/decide.ts';
import { decideReset } from '../../../src/operations/reset/decide.ts';
import { decideAbandon } from '../../../src/operations/restore/abandon.ts';
import { decideDeleteOldData, decideRestore } from '../../../src/operations/restore/decide.ts';
import { decideKeyRotation } from '../../../src/operations/rotate/decide.ts';
import { decideRevoke } from '../../../src/operations/security/revoke.ts';
import { decideRotation } from '../../../src/operations/security/secrets.ts';
import { decideUp } from '../../../src/operations/up/decide.ts';
import { decideRollback, decideUpgrade } from '../../../src/operations/upgrade/decide.ts';
import { versionsToBuild } from '../../../src/versions/versions.ts';
import { expectGolden } from '../../contract/golden-file.ts';
import type { Answer } from '../../fake-host/fake-machine.ts';
import { carryOut, largeBundle, largeCluster, largeClusterFile } from '../../fake-host/large-cluster.ts';
import { specOf } from '../../fake-host/rehearsal.ts';
import { certificate, sections } from '../../fake-host/survey-answers.ts';

const [older = '', running = '', newer = ''] = ['1.34', '1.35', '1.36'].map((minor) => versionsToBuild(minor).kubernetes);
const right = largeClusterFile(5, running);
const drainSeconds = 60;

/** What only a move, a renewal and a restore read. The disk of m1 has the newest state. */
const answers: Answer = ([program, , script = '', name, ...args], { host }) => {
  if (name === 'record-files') return undefined;
  if (script === foundCluster.argv[2]) return sections({ file: right });
  if (script.includes(' reach; {')) return sections({ reach: 'open' });
  if (script.includes('apiserver-loopback-client')) return sections({ now: String(Date.now()), served: certificate });
  if (program === 'stat' && [script, name, ...args].some((word) => word?.endsWith('/snap/db'))) return { stdout: '20480' };
  if (args[0]?.includes('rolebindings?'))
    return { stdout: '{"items":[{"metadata":{"labels":{"trivet.dev/access":"0123456789ab"}}}]}\n==list listed\n' };
  if (name === 'maintenance') return { stdout: 'boot\n0\ncrictl\n\n' };
  if (name === 'backup' && args[0] !== 'now')
    return { stdout: args.includes('lost-objects') ? 'complete\n' : `state 1001 801 20480 a 2 ${host.name === 'm1' ? 9 : 8}\n` };
  const known = ['free-space', 'recorded-servers', 'services-on-one-node'].includes(name ?? '');
  return known || script === storedBackups.argv[2] || /answers=|trivet-backup\/restored/.test(script) ? {} : undefined;
};

let directory = '';
let living: ReturnType<typeof largeCluster>;

const controlPlane = () => [...living.fake.machines.values()].filter(({ host }) => host.roles.includes('master'));

beforeAll(async () => {
  directory = await mkdtemp(join(tmpdir(), 'trivet-wrong-'));
  living = largeCluster(await Promise.all([running, older, newer].map((version) => largeBundle(directory, version))), undefined, [answers]);
  const site = living.siteOfFile(right);
  await carryOut(site, await decideUp(site, { drainSeconds }));
  for (const machine of controlPlane()) machine.put(clusterFilePath, { content: right });
});
afterAll(() => rm(directory, { recursive: true }));

const upgrade = { wanted: newer, statesVersion: true, drainSeconds, allowRemovedApis: false, prepare: false, run: 'first' } as const;

const leave = { drainSeconds, allowDowntime: false, returnSeconds: 60 };
const fixes = ({ cluster }: Site) =>
  cluster.hosts.map((host) => {
    const fix = addEndpointName(cluster, host);
    return { severity: 'error', check: 'name-resolution', host: host.name, message: '', remedy: '', fix } as const;
  });

const commands: Record<string, (site: Site) => Promise<unknown>> = {
  up: (site) => decideUp(site, { drainSeconds }),
  remove: (site) => decideRemove(site, { names: ['worker-4'], drainSeconds }),
  replace: (site) => decideReplace(site, { old: 'worker-4', by: undefined, drainSeconds }),
  upgrade: (site) => decideUpgrade(site, upgrade),
  'upgrade --rollback': (site) => withRecord(upgrading, () => decideRollback(site, { drainSeconds })),
  'endpoint move': (site) => decideMove(site, {}),
  restore: (site) => decideRestore(site, { name: undefined, lost: [], discardChanges: false }),
  'restore --delete-old-data': (site) => decideDeleteOldData(site, undefined),
  'restore --abandon': (site) => withRecord(restoring, () => decideAbandon(site, undefined)),
  'certs renew': (site) => decideRenewal(site, undefined),
  'certs rotate --rollback': (site) => withRecord(rotating, () => decideKeyRotation(site, { rollback: true })),
  'doctor --fix': (site) => decideFix(site, fixes(site)),
  reboot: (site) => decideReboot(site, { ...leave, hosts: [], command: new Secret(''), ifRequired: false }),
  'maintenance start': (site) => decideMaintenance(site, { ...leave, host: 'm1' }),
  'maintenance end': (site) => decideReturn(site, { ...leave, hosts: ['m1'] }),
  fence: (site) => decideFence(site, 'worker-4'),
  stop: (site) => decideStop(site, { days: 30 }),
  start: (site) => decideStart(site, { ...leave, without: [] }),
  'etcd defrag': (site) => decideDefrag(site, undefined),
  'secrets rotate': (site) => decideRotation(site, undefined),
  'access revoke': (site) => decideRevoke(site, '0123456789ab'),
  reset: (site) => decideReset(site, { deleteBackups: false }),
  'past restore': (site) => {
    const resource = { name: 'namespaces', kind: 'Namespace', namespaced: false, apiVersion: 'v1', group: '', verbs: [], shortNames: [] };
    const past = { resources: [resource], objects: [apiObject(resource, { metadata: { name: 'shop' } })] };
    return decidePastRestore(site, { client: Object({ list: async () => [] }), namespace: 'shop', wanted: undefined, past, unread: [] });
  },
};

const files = {
  'the right file': right,
  'another name': right.replace('large', 'other'),
  'another etcd topology': right.replace('  hosts:', '  etcd: external\n  hosts:').replaceAll('[master]', '[master, etcd]'),
  'another scheme': right.replace('  hosts:', '  scheme: external\n  hosts:'),
  'another address': right.replace('192.0.2.100', '192.0.2.101'),
  'another pod subnet': right.replace('100.64.0.0/10', '10.200.0.0/16'),
  'an older version': right.replace(running, older),
  'two control-plane nodes less': right.replace(/.*name: m[23].*\n/g, ''),
  'a worker less': right.replace(/.*name: worker-5.*\n/, ''),
  'other roles': right.replace(/(1[23], roles: )\[master/g, '$1[worker'),
};

const layout = (text: string) => {
  const { schemeOptions, endpoint } = specOf(text);
  return { schemeOptions, endpoint, server: `${endpoint.domain}:${endpoint.port}` };
};
const upgrading = { path: upgradeRecordPath, record: { from: running, to: newer } };
const restoring = { path: restoreRecordPath, record: { id: timeStamp(new Date()), backup: 'b', members: ['m1', 'm2', 'm3'] } };
const rotating = {
  path: '/var/lib/trivet/unfinished-authorities.json',
  record: { kind: 'authorities', command: 'trivet certs rotate', on: ['m1'] },
};
const moving = { path: moveRecordPath, record: { former: layout(files['another address']), next: layout(right), balancers: [] } };

async function withRecord<T>({ path, record }: { path: string; record: object }, work: () => Promise<T>): Promise<T> {
  for (const machine of controlPlane()) machine.put(path, { content: JSON.stringify(record) });
  return work().finally(() => {
    for (const machine of controlPlane()) machine.files.delete(path);
  });
}

/** The host at this address is now a node of another cluster with the same name; `byHand`: of one that trivet has not set up. */
async function withOtherCa<T>(name: string, work: () => Promise<T>, { byHand = false } = {}): Promise<T> {
  const machine = [...living.fake.machines.values()].find(({ host }) => host.name === name);
  if (machine === undefined) throw new Error(`no host ${name}`);
  const before = [...machine.files];
  machine.put('/etc/kubernetes/pki/ca.crt', { content: 'another CA' });
  if (byHand) for (const [path] of before) if (path.startsWith('/var/lib/trivet/')) machine.files.delete(path);
  return work().finally(() => {
    for (const [path, file] of before) machine.files.set(path, file);
  });
}

/** `runs`, or the checks that refuse, or else the code of the refusal. */
async function verdict(decide: (site: Site) => Promise<unknown>, file: string): Promise<string> {
  try {
    await decide(living.siteOfFile(file));
    return 'runs';
  } catch (error) {
    if (!(error instanceof Failure)) throw error;
    expect(`${error.remedy ?? ''}${error.findings.join()}`, error.message).not.toBe('');
    return `refused: ${[...new Set(error.findings.flatMap((line) => /^([a-z-]+): /.exec(line)?.[1] ?? []))].join(', ') || error.code}`;
  }
}

// Where a command runs with a wrong file, its decision names an exemption and the reason.
test('every changing command with every kind of wrong cluster file', async () => {
  const changes = () => [...living.fake.machines.values()].flatMap((machine) => machine.changes);
  const before = changes();
  const lines: string[] = [];
  for (const [name, decide] of Object.entries(commands)) {
    lines.push(name);
    const add = (what: string, result: string) => lines.push(`  ${what.padEnd(30)}${result}`);
    for (const [what, file] of Object.entries(files)) add(what, await verdict(decide, file));
    add('a host with another CA', await withOtherCa('worker-4', () => verdict(decide, right)));
    add('during an upgrade', await withRecord(upgrading, () => verdict(decide, right)));
    add('during a rotation', await withRecord(rotating, () => verdict(decide, right)));
    add('during a restore', await withRecord(restoring, () => verdict(decide, right)));
    add('during a move', await withRecord(moving, () => verdict(decide, right)));
  }
  expect(changes()).toEqual(before);
  expectGolden('guard/wrong-files.txt', `${lines.join('\n')}\n`);
});

test.each([
  ['worker-4', 'the right file', true],
  ['worker-5', 'a worker less', false],
  ['m3', 'the right file', false],
] as const)('remove does not clean %s once it serves another cluster: %s, by hand: %s', async (name, file, byHand) => {
  const remove = (site: Site) => decideRemove(site, { names: [name], drainSeconds });
  expect(await verdict(remove, files[file])).toBe('runs');
  expect(await withOtherCa(name, () => verdict(remove, files[file]), { byHand })).toBe('refused: foreign-cluster');
});

test('remove does not clean the node that has taken the address of a dead one', async () => {
  const { nodes } = living.fake;
  const successor = nodes.get('worker-5');
  if (successor !== undefined) nodes.set('old', { ...successor });
  const site = living.siteOfFile(right);
  const connect: Site['connect'] = (host, signal) => site.connect(host.name === 'old' ? { ...host, name: 'worker-5' } : host, signal);
  const removal = decideRemove({ ...site, connect }, { names: ['old'], drainSeconds }).finally(() => nodes.delete('old'));
  await expect(removal).rejects.toMatchObject({ code: 'UNSAFE_REMOVAL', remedy: expect.stringContaining('kubectl delete node old') });
});

test('up names the pods that a new taint would delete, and evicts them before', async () => {
  const tainted = (effect: string) => right.replace('labels: { rack: r4 }', `taints: [{ key: a, effect: ${effect} }]`);
  const seen: string[] = [];
  const up = async (site: Site) => {
    const decision = await decideUp(site, { drainSeconds });
    seen.push(`${decision.destroys} ${decision.operation?.stages.flatMap(({ phases }) => phases.map(({ name }) => name))}`);
    return decision;
  };
  expect([await verdict(up, tainted('NoExecute')), await verdict(up, tainted('NoSchedule'))]).toEqual(['runs', 'runs']);
  expect(seen).toEqual([
    expect.stringMatching(/shop\/app-.*drain-tainted.*finish.*uncordon-tainted/),
    expect.not.stringContaining('tainted'),
  ]);
});

test('an upgrade waits for changes of the file, but not for an upload that it has left', async () => {
  const upgrades = (file: string) => verdict((site) => decideUpgrade(site, upgrade), file);
  expect(await withRecord({ path: '/var/lib/trivet/images/cluster.tar', record: {} }, () => upgrades(right))).toBe('runs');
  expect(await upgrades(right.replace('  hosts:', '  backup: { keep: 3 }\n  hosts:'))).toMatch(/^refused/);
});

test('doctor --fix starts no service of an endpoint that the hosts do not have', async () => {
  const stopped = Object.entries({ m1: 'keepalived.service', m2: 'kubelet.service' }).map(
    ([host, unit]) => ({ severity: 'error', check: 'services', host, message: '', remedy: '', fix: runUnit(unit) }) as const,
  );
  const fixed = async (file: string) => {
    const { operation, cluster } = await decideFix(living.siteOfFile(file), stopped);
    return operation?.stages[0]?.phases[0]?.hosts(cluster).map(({ name }) => name);
  };
  expect(await fixed(right)).toEqual(['m1', 'm2']);
  expect(await fixed(files['another scheme'])).toEqual(['m2']);
  expect(await withRecord(moving, () => fixed(right))).toEqual(['m2']);
});

test('the table has every decision', async () => {
  const sources = await Promise.all(globSync(join(packageRoot(), 'src/operations/**/*.ts')).map((path) => readFile(path, 'utf8')));
  const decisions = sources.flatMap((text) => [...text.matchAll(/const (\w+)(?::.*)? = guarded\(/g)].map(([, name]) => name));
  const tried = Object.values(commands).map((command) => /decide\w+/.exec(String(command))?.[0]);
  expect(tried.toSorted()).toEqual(decisions.toSorted());
});

test('up moves the endpoint to that of the file, if it may', async () => {
  const site = living.siteOfFile(files['another address'].replace('  hosts:', '  scheme: external\n  hosts:'));
  expect((await decideUp(site, { drainSeconds, mayMoveEndpoint: true })).outcome).toMatchObject({ kind: 'move', leg: { back: false } });
});
