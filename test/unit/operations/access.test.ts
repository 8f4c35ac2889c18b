/** Personal access: what is confined and what is unbound, by the answers of an apiserver. */

import { expect, test } from 'vitest';
import { planReturn } from '../../../src/archive/past/plan-return.ts';
import { apiObject } from '../../../src/archive/past/resources.ts';
import { unbindSteps } from '../../../src/components/access/grants.ts';
import { personalAccess, unconfinedAccess } from '../../../src/components/access/personal-access.ts';
import type { ReadFact } from '../../../src/model/fact.ts';
import { completedMarker } from '../../../src/model/receipt.ts';
import { accessWish } from '../../../src/operations/security/access.ts';
import { decideConfining } from '../../../src/operations/security/confine.ts';
import { withoutRevoked } from '../../../src/operations/security/revoked-in-past.ts';
import { bind, clusterFile, specOf } from '../../fake-host/rehearsal.ts';
import { runProgram } from '../../fake-host/run-program.ts';

const cluster = bind(specOf(clusterFile({ masters: 3, workers: 1 })), undefined);
const host = cluster.hosts[0] ?? expect.unreachable();
const id = '0123456789ab';
const ana = { kind: 'User', name: `trivet:ana:${id}` };
const bo = { kind: 'User', name: 'bo' };
const binding = (name: string, subjects: readonly object[], labels = {}) => ({
  metadata: { name, uid: name, namespace: 'shop', labels, annotations: { 'trivet.dev/access-name': 'ana' } },
  roleRef: { name: 'edit' },
  subjects,
});
const own = binding(`trivet-access-${id}`, [ana], { 'trivet.dev/access': id });
const needy = 'Warning: existing pods in namespace "shop" violate the new level\nWarning: a (and 1 other pod): hostPath volumes\n';

interface Api {
  readonly label?: string;
  /** The error for a pod that needs privileges. */
  readonly trial?: string;
  readonly warnings?: string;
  readonly bindings?: readonly object[];
  readonly revoked?: string;
  readonly clusterWide?: readonly object[];
}

function reading({ label, trial = '', warnings = '', bindings = [own], revoked = '', clusterWide = [] }: Api): ReadFact {
  const pods = ['a', 'b', 'c'].map((name) => ({ metadata: { name }, spec: { volumes: name === 'c' ? [] : [{ hostPath: {} }] } }));
  const lists = {
    '/rolebindings': bindings,
    '/clusterrolebindings': clusterWide,
    '/namespaces?': [{ metadata: { labels: { 'pod-security.kubernetes.io/enforce': label } } }],
    '/pods': pods,
  };
  return async (on, { name, parse }) => {
    const items = Object.entries(lists).find(([path]) => name.includes(path))?.[1] ?? [];
    const stdout =
      { 'kubernetes-state': completedMarker, 'revoked-access': revoked }[name] ?? `${JSON.stringify({ items })}\n==list listed\n`;
    const isTrial = name.startsWith('trial-pod');
    return parse({ code: Number(isTrial && trial !== ''), stdout, stderr: isTrial ? trial : warnings }, on);
  };
}

const enforcing = (level: string) => `pods "trivet-trial" is forbidden: violates PodSecurity "${level}:latest": host namespaces`;
const confine = (api: Api, role = 'edit', namespace = 'shop') =>
  decideConfining(cluster, accessWish('ana', role, namespace, '8h'), reading(api));

test.each<[string, Api, string | undefined, number]>([
  ['no label', {}, 'baseline', 0],
  ['a quota that refuses the trial', { trial: 'exceeded quota: pods' }, 'baseline', 0],
  ['a stricter default', { trial: enforcing('restricted') }, 'restricted', 0],
  ['a stricter label', { label: 'restricted', trial: enforcing('restricted') }, undefined, 0],
  ['the label privileged', { label: 'privileged' }, 'baseline', 1],
  [
    'a powerful service account',
    { bindings: [{ metadata: { name: 'ci' }, subjects: [{ kind: 'ServiceAccount', namespace: 'shop' }] }] },
    'baseline',
    1,
  ],
])('access add to a namespace with %s', async (_, api, level, questions) => {
  const { operation, concerns } = await confine(api);
  expect([/level (\w+)/.exec(operation?.summary ?? '')?.[1], concerns.length]).toEqual([level, questions]);
});

test('access add names the pods that would be refused, and leaves the namespace of a viewer alone', async () => {
  expect((await confine({ warnings: needy })).concerns.join()).toContain('a, b (hostPath volumes)');
  expect(await confine({ warnings: needy }, 'view')).toEqual({ operation: undefined, concerns: [] });
});

test('access add refuses what it cannot confine, or cannot judge', async () => {
  await expect(confine({ warnings: 'Warning: namespace "shop" is exempt from Pod Security' })).rejects.toThrow('cannot be confined');
  await expect(confine({ label: 'baseline' })).rejects.toThrow('cannot be confined');
  await expect(confine({}, 'admin', 'kube-system')).rejects.toThrow('cannot be confined');
  await expect(confine({ trial: 'serviceaccount "default" not found' })).rejects.toThrow('cannot be tried');
});

test('up confines a namespace unless that could stop a workload, and removes revoked users', async () => {
  const outcome = async (api: Api) => [
    (await personalAccess.plan({ cluster, host, read: reading(api) })).map(({ title }) => title).join(),
    (await unconfinedAccess.run({ cluster, hosts: cluster.hosts, read: reading(api) })).map(({ message }) => message).join(),
  ];
  expect(await outcome({})).toEqual([expect.stringContaining('baseline in the namespace shop'), '']);
  expect(await outcome({ warnings: needy })).toEqual(['', expect.stringMatching(/^ana can take over.*a, b/)]);
  expect(await outcome({ label: 'privileged' })).toEqual(['', expect.stringContaining('ana can take over')]);
  expect(await outcome({ bindings: [], clusterWide: [own] })).toEqual(['', expect.stringMatching(/^ana can take over.*kube-system/)]);
  expect((await outcome({ revoked: id, label: 'baseline', trial: enforcing('baseline') }))[0]).toBe(
    `delete the RoleBinding shop/${own.metadata.name}`,
  );
});

test('unbindSteps takes the user out of every binding, and leaves the others in', async () => {
  const bindings = [own, binding("ana's", [ana]), binding('shared', [ana, bo, ana]), binding('other', [bo, { ...ana, kind: 'Group' }])];
  const steps = await unbindSteps({ cluster, host, read: reading({ bindings, revoked: id }) }, 'unbind');
  const commands = steps.flatMap(({ action }) => (action.kind === 'command' ? action : []));
  const calls = commands.map(({ argv }) => runProgram(argv[2] ?? '', [], { kubectl: '' }).calls.join('\n'));
  expect(calls).toEqual([
    expect.stringMatching(/ delete .*rolebinding\/trivet-access-/),
    expect.stringMatching(/ delete .*rolebinding\/ana's$/),
    expect.stringMatching(/^(?!.* delete ).*"remove","path":"\/subjects\/2".*"remove","path":"\/subjects\/0".*rolebinding\/shared$/s),
  ]);
  const check = (kubectl: string) => runProgram(commands[2]?.check[2] ?? '', [], { kubectl }).status;
  expect([check('echo shared bo'), check(`echo shared bo ${ana.name}`), check('exit 1')]).toEqual([0, 1, 1]);
});

test('past restore brings no revoked user back', () => {
  const kind = {
    kind: 'RoleBinding',
    group: 'rbac.authorization.k8s.io',
    name: '',
    apiVersion: 'v1',
    namespaced: true,
    verbs: [],
    shortNames: [],
  };
  const past = [binding('hers', [ana]), binding('shared', [ana, bo]), binding('his', [bo])].map((one) => apiObject(kind, Object(one)));
  const { create, leftOut } = withoutRevoked(planReturn(past, []), [id]);
  expect(create.map(({ body }) => body.subjects)).toEqual([[bo], [bo]]);
  expect(leftOut).toEqual([{ object: expect.stringContaining('/hers'), reason: 'access that was revoked' }]);
});
