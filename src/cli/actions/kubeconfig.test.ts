import { expect, test } from 'vitest';
import { nextSteps } from './kubeconfig.ts';

const servers = ['m1', 'm2', 'm3'].map((node) => ({ node, url: `https://${node}:6443` }));

test('nextSteps: what to do when the node of the context is down', () => {
  expect(nextSteps({ servers, current: 1, answers: true })).toBe(
    'this context uses m2: if m2 is down, choose the context of another node\nnext: kubectl get nodes\n',
  );
  expect(nextSteps({ servers: [{ node: undefined, url: 'https://192.0.2.100:6443' }], current: 0 })).toBe('next: kubectl get nodes\n');
});

test('nextSteps: kubectl reaches a lab only from inside', () => {
  expect(nextSteps({ servers, current: 0 }, 'big')).toContain('next: trivet lab exec --name big -- kubectl get nodes');
});

test('nextSteps: no success without an apiserver', () => {
  expect(nextSteps({ servers, current: 0, answers: false })).toMatch(/^warning: no apiserver answered/);
});
