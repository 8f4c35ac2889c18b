/** What the guard asks the cluster before a host leaves, on fake hosts. wrong-files.test.ts has the question of the cluster file. */

import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, test } from 'vitest';
import type { Bundle } from '../../../src/model/bundle.ts';
import { Failure } from '../../../src/model/failure.ts';
import type { Site } from '../../../src/operations/decision.ts';
import { decideRemove } from '../../../src/operations/members/decide-remove.ts';
import { decideReplace } from '../../../src/operations/members/decide-replace.ts';
import { replace as replacing } from '../../../src/operations/members/stages.ts';
import { decideUp } from '../../../src/operations/up/decide.ts';
import { defaultKubernetesVersion } from '../../../src/versions/versions.ts';
import type { Answer } from '../../fake-host/fake-machine.ts';
import { carryOut, largeBundle, largeCluster } from '../../fake-host/large-cluster.ts';
import { livingCluster } from '../../fake-host/living-cluster.ts';
import { clusterFile } from '../../fake-host/rehearsal.ts';
import { siteOf } from '../../fake-host/site.ts';
import { surveyAnswers } from '../../fake-host/survey-answers.ts';

let directory = '';
let bundle: Bundle;

beforeAll(async () => {
  directory = await mkdtemp(join(tmpdir(), 'trivet-guard-'));
  bundle = await largeBundle(directory, defaultKubernetesVersion);
});
afterAll(() => rm(directory, { recursive: true }));

const drainSeconds = 60;
const remove = (site: Site) => decideRemove(site, { names: ['worker-4'], drainSeconds });
const replace = (site: Site) => decideReplace(site, { old: 'worker-4', by: undefined, drainSeconds });

/** `answers`: may grow once the cluster runs. */
async function running() {
  const answers: Answer[] = [];
  const added: Answer = (...given) => answers.map((answer) => answer(...given)).find((found) => found !== undefined);
  const living = largeCluster([bundle], undefined, [added]);
  const site = living.site(5);
  await carryOut(site, await decideUp(site, { drainSeconds }));
  return { ...living, answers, site, withoutWorker5: living.site(4) };
}

const configuration = { metadata: { name: 'theirs' }, webhooks: [{ name: 'a.example.com' }] };

/** The answer of the API to the trial whose path ends so. */
const refusing =
  (method: string, end: string, answer: string): Answer =>
  ([, , , name, ...words]) => {
    if (name === 'api-list' && words[0]?.endsWith('webhookconfigurations'))
      return { stdout: `${JSON.stringify({ items: [configuration] })}\n==list listed\n` };
    if (name !== 'trial-writes') return undefined;
    const at = words.findIndex((word, index) => word === method && words[index + 1]?.endsWith(end));
    return { stdout: at < 0 ? '' : `${at / 3} ${answer}\n` };
  };

const status = (code: number, message: string) => `${code} ${JSON.stringify({ message })}`;

test('a host that cannot be reached is dead only once its heartbeats have ended', async () => {
  const { site, powerOff } = await running();
  const timeout = new Failure('CONNECTION_TIMEOUT', 'no answer', { host: 'worker-4' });
  const withoutSsh: Site = {
    ...site,
    connect: (host, signal) => (host.name === 'worker-4' ? Promise.reject(timeout) : site.connect(host, signal)),
  };
  await expect(remove(withoutSsh)).rejects.toMatchObject({ code: 'UNSAFE_REMOVAL', message: expect.stringContaining('sends heartbeats') });
  powerOff('worker-4');
  expect((await remove(withoutSsh)).cluster.leaving).toMatchObject([{ state: 'unreachable' }]);
});

test.each([
  [
    'POST',
    '/secrets',
    status(500, 'failed calling webhook "a.example.com": no endpoints'),
    /a join token: the webhook a.example.com .*configuration\/theirs .*Ignore/,
  ],
  ['POST', '/secrets', status(403, 'exceeded quota: few, requested: secrets=1'), /a join token: .*edit resourcequota few/],
  ['DELETE', '/worker-4', status(422, "ValidatingAdmissionPolicy 'p' with binding 'b' denied"), /edit validatingadmissionpolicybinding b/],
  ['DELETE', '/worker-4', 'held ["example.com/hold"]', /delete the node worker-4: it has the finalizers .*example.com\/hold/],
])('replace names what would refuse %s %s: %s', async (method, end, answer, finding) => {
  const { site, answers } = await running();
  answers.push(refusing(method, end, answer));
  await expect(replace(site)).rejects.toMatchObject({ code: 'PREFLIGHT', findings: [expect.stringMatching(finding)] });
});

test('a rule against a sample of what controllers write is a warning, and remove does not need a join token', async () => {
  const { site, answers } = await running();
  answers.push(refusing('POST', '/pods', status(400, 'admission webhook "images.example.com" denied the request')));
  await replace(site);
  expect(site.warnings).toContainEqual(expect.stringContaining('may refuse to start pods in kube-system'));
  answers.unshift(refusing('POST', '/secrets', status(500, 'failed calling webhook "a.example.com": no endpoints')));
  expect((await remove(site)).operation?.name).toBe('remove');
});

test('an alarm of etcd is found, although dry runs succeed', async () => {
  const { site } = await running();
  const alarmed: Site = {
    ...site,
    connect: async (host, signal) => {
      const connection = await site.connect(host, signal);
      const run: typeof connection.run = async (argv, options) => {
        const result = await connection.run(argv, options);
        return { ...result, stdout: result.stdout.replaceAll('"leader":1', '"leader":1,"errors":["memberID:2 alarm:NOSPACE "]') };
      };
      return { ...connection, run };
    },
  };
  await expect(remove(alarmed)).rejects.toMatchObject({ findings: [expect.stringContaining('the alarm NOSPACE')] });
});

test('the same host gets its labels and taints back; those of a host that leaves are named', async () => {
  // livingCluster() remembers clusters by their files, and other tests have another bundle.
  const text = clusterFile({ masters: 3, workers: 2 }).replace('rehearsal', 'guarded');
  const { fake, cluster, connect, run } = await livingCluster(text, bundle, [surveyAnswers]);
  for (const machine of fake.machines.values()) machine.put('/proc/net/addresses', { content: machine.host.internalAddress });
  const site = siteOf(cluster, connect);
  const before = fake.nodes.get('w1') ?? expect.unreachable();
  before.labels['example.com/disk'] = 'ssd';
  before.taints.push('example.com/db=yes:NoSchedule');
  const removal = await decideRemove(site, { names: ['w1'], drainSeconds });
  expect(removal.destroys).toEqual([expect.stringContaining('example.com/disk=ssd, example.com/db=yes:NoSchedule')]);
  const decision = await decideReplace(site, { old: 'w1', by: undefined, drainSeconds });
  expect([decision.destroys, (await run(replacing, decision.cluster)).error]).toEqual([[], undefined]);
  expect(fake.nodes.get('w1')).not.toBe(before);
  expect(fake.nodes.get('w1')).toMatchObject({ labels: { 'example.com/disk': 'ssd' }, taints: ['example.com/db=yes:NoSchedule'] });
});

test('a node that the file does not list is a warning, and its pods stay reachable', async () => {
  const { withoutWorker5: site, fake } = await running();
  const route = fake.nodes.get('worker-5')?.podCidr ?? expect.unreachable();
  const routes = () => [...(fake.machines.get('worker-4')?.files ?? [])].filter(([, { content }]) => content.includes(route));
  const before = routes();
  expect(before).not.toEqual([]);
  await carryOut(site, await decideUp(site, { drainSeconds }));
  expect(site.warnings).toContainEqual(expect.stringContaining('worker-5 is a node of this cluster, but not in the cluster file'));
  expect(routes()).toEqual(before);
});

test('an optional step that fails is a warning', async () => {
  const { site, answers } = await running();
  answers.push((argv) => (argv.includes('cluster-file') ? { code: 1, stdout: 'failed calling webhook' } : undefined));
  const keeping = { ...site, cluster: { ...site.cluster, keptFile: 'kind: Cluster\n' } };
  await carryOut(keeping, await decideUp(keeping, { drainSeconds }));
  expect(site.warnings).toContainEqual(expect.stringMatching(/^could not .* the next trivet up tries again$/));
});
