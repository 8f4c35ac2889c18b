/** Reboots, maintenance, a planned power cut and defragmentation on a cluster that is in use, beside the documented commands: about 40 minutes. */

import { readFileSync } from 'node:fs';
import { expect, onTestFinished, test } from 'vitest';
import { etcdctl } from '../../bench/parts/cluster-state.ts';
import { defragSchema, rebootSchema, type Work } from '../../bench/parts/routine-results.ts';
import { monotonicMs } from '../../src/drill/probes/monotonic.ts';
import { startProbes } from '../../src/drill/probes/start-probes.ts';
import { requireLab } from '../../src/lab/lab-file.ts';
import { labNetwork } from '../../src/lab/lab-plan.ts';
import { enterLab } from '../../src/lab/run-in-lab.ts';
import { expectNothingToChange, healthyStatus, onHost, outputOf, trivet, until } from '../lab/on-lab.ts';
import { addonLab } from '../lab/parts/addon-lab.ts';
import { fill, harmingNothing } from '../lab/parts/in-use.ts';
import { killInPhase } from '../lab/parts/kill-often.ts';
import { measuredLab, storedFigures } from '../lab/parts/measured-lab.ts';
import { bootOf, routineSuite, stopSuite } from '../lab/parts/routine-suite.ts';
import { described, lostWrites, startSteadyClients } from '../lab/parts/steady-clients.ts';

const name = 'routine';
const hosts = ['w1', 'm1', 'm2', 'm3'];
const { file, run, kubectl, refusal } = addonLab(name);
const figures = measuredLab(name, rebootSchema, { nodeFailover: 'fast', etcd: { topology: 'stacked', quota: '1Gi' } }, 'reboot');
const ofEtcd = storedFigures(name, defragSchema, 'defrag');
const step = (what: string, work: () => Promise<void>) =>
  test(what, async () => {
    await fill(name);
    await harmingNothing(name, work);
  });
const boots = () => Promise.all(hosts.map((host) => bootOf(name, host)));

/** When each host was out of service, by Date.now(). */
type Absences = Record<string, [from: number, to: number]>;

/** Users reach the application through every node that is in service, as behind a load balancer. */
async function measured(work: () => Promise<Absences>): Promise<Work> {
  const lab = await requireLab(name);
  const namespace = `clients-${Date.now()}`;
  const clients = await startSteadyClients(lab, { scheme: 'vip-on-masters' }, { namespace, pace: { everyMs: 200, othersEveryMs: 200 } });
  const port = await kubectl(`-n ${namespace} get service hello -o 'jsonpath={..nodePort}'`);
  const plan = {
    everyMs: 400,
    timeoutMs: 5000,
    maximumSeconds: 3600,
    run: 'users',
    namespace,
    api: { endpoints: [{ address: labNetwork.vip, port: 6443 }], serverName: '', ca: '' },
  };
  const users = lab.machines.map(({ name: from, address }) =>
    startProbes({ ...plan, from, probes: ['application'], applicationUrl: `http://${address}:${port}/` }, enterLab(name, [])),
  );
  let absences: Absences = {};
  await clients
    .during('', async () => {
      absences = await work();
    })
    .finally(() => Promise.all([clients, ...users].map(({ stop }) => stop())));
  const requests = users
    .flatMap(({ events }) => events)
    .filter(({ probe, from, startedMs }) => {
      const [at, [begin, end] = [0, 0]] = [Date.now() - monotonicMs() + startedMs, absences[from]];
      return probe === 'application' && (at < begin || at > end);
    });
  const failed = requests.filter(({ ok }) => !ok);
  const [noticed] = clients.noticed;
  if (noticed === undefined) throw new Error('nothing was measured');
  console.log(
    noticed.failures.filter((line) => !line.includes('application')),
    failed.map(described),
  );
  expect(await lostWrites(lab, 'm1', clients.acknowledged(), namespace)).toEqual([]);
  await kubectl(`delete namespace ${namespace} --wait=false`);
  const { 'new connections': api, writes } = noticed.requests;
  return {
    seconds: noticed.seconds,
    api,
    writes,
    application: { requests: requests.length, failed: failed.length },
    writeGap: noticed.gapMs.writes / 1000,
  };
}

function expectNoFailure(work: unknown): void {
  const { api, writes, application } = work as Work;
  expect([api.failed, writes.failed, application.failed], 'failed connections, writes and requests to the application').toEqual([0, 0, 0]);
}

routineSuite(name, step);
stopSuite(name, step);

step('all hosts reboot, and no request fails', async () => {
  const before = await boots();
  expect(await run('reboot', '--dry-run')).toContain('let w1 accept pods again');
  figures.reboot = await measured(async () => {
    const { log, clients } = JSON.parse(await run('reboot', '-o', 'json'));
    expect(clients.lostWrites).toBe(0);
    const events = readFileSync(log, 'utf8')
      .trim()
      .split('\n')
      .map((line) => JSON.parse(line));
    const at = (host: string, id: string) => Date.parse(events.find((event) => event.step === `${id}/${host}`).at);
    return Object.fromEntries(hosts.map((host) => [host, [at(host, 'reboot/halt'), at(host, 'rebooted/save')]]));
  });
  expect((await boots()).filter((boot) => before.includes(boot))).toEqual([]);
  expectNoFailure(figures.reboot);
  await expectNothingToChange(file);
});

step('a budget that allows no eviction refuses the reboot', async () => {
  await kubectl('-n shop create pdb agent --selector app=agent --min-available 1');
  await kubectl("-n shop wait pdb agent '--for=jsonpath={.status.expectedPods}=1'");
  const message = await refusal('reboot').finally(() => kubectl('-n shop delete pdb agent'));
  expect(message).toMatch(/shop\/agent never allows.*--drain-timeout 0/);
  expect(await kubectl('get nodes -o yaml')).not.toContain('trivet.dev/maintenance');
});

step('a reboot stops at a host that does not return; it continues after a kill too, and reboots none twice', async () => {
  const late = '/etc/systemd/system/ssh.service.d/late.conf';
  await outputOf(
    name,
    'w1',
    `mkdir -p $(dirname ${late}); printf '[Service]\\nExecStartPre=/bin/sleep 30\\nExecStartPre=/bin/rm ${late}\\n' > ${late}`,
  );
  await kubectl('cordon m2');
  const before = await boots();
  const reboot = ['reboot', 'w1', 'm2'];
  expect(await refusal(...reboot, '--timeout', '15')).toMatch(/timed out[\s\S]*console of w1/);
  await until('w1 is back', 60, async () => (await onHost(name, 'w1', 'systemctl daemon-reload')).code === 0);
  const [once, ...others] = await boots();
  expect(others).toEqual(before.slice(1));
  await killInPhase(name, [...reboot, '-f', file], 'hand-over', () => 0);
  expect(JSON.parse(await run(...reboot, '-o', 'json')).rebooted).toEqual(['m2']);
  expect(await bootOf(name, 'w1')).toBe(once);
  // The cordon is its owner's.
  expect(await kubectl('uncordon m2')).toBe('node/m2 uncordoned');
  await healthyStatus(file);
});

const etcd = (command: string) => outputOf(name, 'm1', `${etcdctl} --command-timeout=5m ${command}`);
/** Values of 1 MB. `key` may contain $i. */
const put = (count: number, key: string) =>
  onHost(
    name,
    'm1',
    `head -c 1000000 /dev/zero | tr '\\0' x > /run/value; for i in $(seq ${count}); do ${etcdctl} --command-timeout=1m put ${key} < /run/value || exit; done`,
    900,
  );

/** Some virtual machines drop idle pages. Each periodic compaction then reads three databases from the one disk, and stalls all members. */
async function keepDatabasesInMemory(): Promise<void> {
  const reader = 'while sleep 15; do cat /var/lib/etcd/member/snap/db > /dev/null; done';
  for (const host of hosts.slice(1)) {
    await outputOf(name, host, `systemd-run --collect --unit=read-etcd -p RuntimeMaxSec=30m sh -c '${reader}'`);
    onTestFinished(async () => {
      await onHost(name, host, 'systemctl stop read-etcd');
    });
  }
}

step('a large etcd is defragmented, and no write fails', async () => {
  await keepDatabasesInMemory();
  expect((await put(600, '/large/$i')).code).toBe(0);
  await healthyStatus(file);
  ofEtcd.defrag = await measured(() => run('etcd', 'defrag').then(() => ({})));
  ofEtcd.defragByHand = await measured(() => etcd('defrag --cluster').then(() => ({})));
  expectNoFailure(ofEtcd.defrag);
});

step('an etcd that is really full accepts writes again', async () => {
  expect((await put(1100, '/more/$i')).stderr).toContain('space exceeded');
  expect((await trivet(['doctor', '-f', file])).stdout).toContain('trivet etcd defrag');
  for (const prefix of ['/large/', '/more/']) await etcd(`del --prefix ${prefix}`);
  const { members } = JSON.parse(await run('etcd', 'defrag', '-o', 'json'));
  for (const { bytesAfter } of members) expect(bytesAfter).toBeLessThan(50e6);
  await kubectl('annotate --overwrite namespace default defragmented=$RANDOM');
  await healthyStatus(file);
});

test('for comparison, all hosts reboot by the commands in the documentation of Kubernetes', async () => {
  figures.rebootByHand = await measured(async () => {
    const absences: Absences = {};
    for (const host of hosts) {
      const other = (args: string) =>
        outputOf(name, host === 'm1' ? 'm2' : 'm1', `kubectl --kubeconfig /etc/kubernetes/admin.conf ${args}`);
      const boot = await bootOf(name, host);
      await other(`drain ${host} --ignore-daemonsets --delete-emptydir-data --force`);
      const from = Date.now();
      await onHost(name, host, 'systemctl reboot');
      const state = () => other(`get node ${host} -o 'jsonpath={..bootID} {..conditions[?(@.type=="Ready")].status}'`);
      await until(`${host} is back`, 120, async () => new RegExp(`^(?!${boot}).* True$`).test(await state()), 2000);
      await other(`uncordon ${host}`);
      absences[host] = [from, Date.now()];
    }
    return absences;
  });
});
