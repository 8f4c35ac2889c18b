import { expect, test } from 'vitest';
import { bind, clusterFile, specOf } from '../../test/fake-host/rehearsal.ts';
import { restarting } from '../model/change.ts';
import { Secret } from '../model/secret.ts';
import type { Step } from '../model/step.ts';
import type { Decision } from '../operations/decision.ts';
import { planOf } from '../operations/runner/plan.ts';
import { briefPlanText, planData, planMarkdown, planText } from './plan-text.ts';

const step = (host: string, id: string, title: string, path = '/etc/x'): Step => ({
  id,
  host,
  title,
  action: { kind: 'file', path, content: new Secret('hush-hush'), mode: 0o600, owner: 'root:root' },
});
const cluster = bind(specOf(clusterFile({ masters: 3, workers: 1, name: 'shop' })), undefined);
const plan = (planned: readonly Step[], decision: Partial<Decision<unknown>> = {}, warnings: readonly string[] = []) =>
  planOf({ cluster, operation: undefined, outcome: undefined, destroys: [], ...decision }, { planned, skipped: [] }, warnings);

const fields = [{ path: 'maxPods', to: '200' }];
const effects = { ...restarting('kubelet'), changes: [{ verb: 'change', object: 'kubelet', fields }] } as const;
const kubelets = plan(
  [
    ...['w1', 'm10', 'm2'].map((host) => ({ ...step(host, 'settings/kubelet', 'change kubelet'), effects })),
    step('m2', 'cluster-file/file', 'keep the file', '/var/lib/trivet/cluster.yaml'),
  ],
  { effects: {}, file: [{ path: 'spec.hooks', from: 'a\n', to: '```\n<b>\n' }] },
  ['w2 is not in the cluster file'],
);

test('planText: begins with a summary, and leaves the bookkeeping to --verbose', () => {
  expect(planText(kubelets)).toBe(`Plan for shop
The cluster file, since the last run:
  spec.hooks:
    - a
    + \`\`\`
    + <b>
This changes:
  change kubelet  [m2, m10, w1]
    maxPods: (none) → 200
This restarts:
  kubelet  [m2, m10, w1]
This interrupts:
  open kubectl exec, logs and port-forward; a restart of the kubelet or of containerd stops no pod
This destroys:
  nothing
Warnings:
  w2 is not in the cluster file
Steps:
  settings
    change kubelet  [m2, m10, w1]
3 steps on 3 hosts, and 1 of bookkeeping; --verbose lists them.
`);
  expect(planText(kubelets, { verbose: true })).toContain('keep the file  [m2]\n4 steps on 3 hosts.\n');
});

test('planMarkdown: has every line of the text, and no text of a user ends its block', () => {
  const markdown = planMarkdown(kubelets);
  for (const line of planText(kubelets).split('\n')) expect(markdown).toContain(line.trim().replace(/:$/, ''));
  expect(markdown).toContain('````text\nspec.hooks:\n  - a\n  + ```\n  + <b>\n````');
});

test('planData: has the summary and the warnings, and no content', () => {
  const text = JSON.stringify(planData(kubelets));
  expect(text).not.toMatch(/hush|keep the file/);
  expect(JSON.parse(text)).toMatchObject({
    changes: [{ object: 'kubelet', fields, hosts: ['m2', 'm10', 'w1'] }],
    warnings: ['w2 is not in the cluster file'],
    steps: { length: 3, 0: { id: 'settings/kubelet', host: 'w1', title: 'change kubelet', kind: 'file' } },
    bookkeeping: 1,
  });
});

test('planText: a command that does not know its effects denies none, and a new host has no restarts', () => {
  expect(planText(plan([step('m1', 'reboot/now', 'reboot')]))).not.toMatch(/restarts|nothing|nobody/);
  expect(plan([{ ...step('w1', 'runtime/start', 'start'), effects }], { effects: {}, setsUp: ['w1'] }).restarts).toEqual([]);
});

test('planText: nothing to do, unless something was edited by hand', () => {
  expect(planText(plan([], { effects: {} }))).toBe('Nothing to do: the hosts match the cluster file.\n');
  expect(planText(plan([], { effects: {}, edits: effects.changes }))).toMatch(
    /^Nothing to apply.*--revert-edits would:\n {2}change kubelet\n/s,
  );
});

test('briefPlanText sums up a long plan by phase', () => {
  const show = (many: number) => {
    const long = Array.from({ length: many }, (_, index) => step(index % 2 === 0 ? 'm1' : 'm2', `images/${index}`, `upload ${index}`));
    return briefPlanText({ ...plan(long), skipped: ['m3'] }, {}, [{ name: 'images', summary: 'import the images' }]);
  };
  expect(show(5)).toContain('  upload 4  [m1]\n5 steps on 2 hosts.\n');
  expect(show(30)).toContain(
    '  images              import the images\n30 steps on 2 hosts.\nSkipped, because they cannot be reached: m3.\n',
  );
});
