import { expect, test } from 'vitest';
import { Secret } from '../model/secret.ts';
import type { Step } from '../model/step.ts';
import { briefPlanText, planData, planText } from './plan-text.ts';

const step = (host: string, id: string, title: string): Step => ({
  id,
  host,
  title,
  action: { kind: 'file', path: '/etc/x', content: new Secret('hush-hush'), mode: 0o600, owner: 'root:root' },
});
const steps = [
  step('m1', 'machine/hosts', 'name the hosts'),
  step('m2', 'machine/hosts', 'name the hosts'),
  step('m1', 'images/upload-a', 'upload a'),
  step('m2', 'images/upload-a', 'upload another a'),
];

test('planText: groups steps by phase, and hosts by step', () => {
  expect(planText({ steps, skipped: [] })).toBe(`machine
  name the hosts  [m1, m2]
images
  upload a  [m1]
  upload another a  [m2]
4 steps on 2 hosts.
`);
});

test('planText: names the hosts in the same order on each line', () => {
  const orders = [
    ['m10', 'm2', 'w1'],
    ['w1', 'm10', 'm2'],
  ];
  const mixed = orders.flatMap((hosts, index) => hosts.map((host) => step(host, `images/${index}`, `upload ${index}`)));
  expect(planText({ steps: mixed, skipped: [] }).match(/\[m2, m10, w1\]/g)).toHaveLength(2);
});

test('planText: nothing to do', () => {
  expect(planText({ steps: [], skipped: [] })).toBe('Nothing to do: the hosts match the cluster file.\n');
});

test('planData names the steps and shows no content', () => {
  expect(JSON.parse(JSON.stringify(planData({ steps: steps.slice(0, 1), skipped: ['m3'] })))).toEqual({
    steps: [{ id: 'machine/hosts', host: 'm1', title: 'name the hosts', kind: 'file' }],
    skipped: ['m3'],
  });
});

test('briefPlanText sums up a long plan by phase', () => {
  const show = (many: number) => {
    const long = Array.from({ length: many }, (_, index) => step(index % 2 === 0 ? 'm1' : 'm2', `images/${index}`, `upload ${index}`));
    return briefPlanText({ steps: long, skipped: ['m3'] }, [{ name: 'images', summary: 'import the images' }]);
  };
  expect(show(5)).toContain('  upload 4  [m1]\n5 steps on 2 hosts.\n');
  expect(show(30)).toBe(
    '  images              import the images\n30 steps on 2 hosts, listed by --dry-run. More may follow from their results.\nSkipped, because they cannot be reached: m3.\n',
  );
});
