import { expect, test } from 'vitest';
import { budgetLedger } from '../parts/budget-ledger.ts';

const budget = {
  metadata: { name: 'web', namespace: 'shop' },
  spec: { selector: { matchLabels: { app: 'web' } } },
  status: { desiredHealthy: 2 },
};

function pod(name: string, state: 'ready' | 'starting' | 'deleted' | 'failed' = 'ready', app = 'web') {
  return {
    metadata: { uid: name, name, namespace: 'shop', labels: { app }, ...(state === 'deleted' && { deletionTimestamp: 'now' }) },
    spec: { nodeName: `node-${name}` },
    status: {
      phase: state === 'failed' ? 'Failed' : 'Running',
      conditions: [{ type: 'Ready', status: state === 'starting' ? 'False' : 'True' }],
    },
  };
}

function ledger(dead: readonly string[] = []) {
  const made = budgetLedger([budget], dead);
  made.list([pod('a'), pod('b'), pod('c'), pod('other', 'ready', 'db')]);
  return made;
}

test('budgetLedger accepts one eviction after another', () => {
  const { see, violations, disrupted } = ledger();
  for (const event of [pod('a', 'deleted'), pod('d'), pod('b', 'deleted'), pod('other', 'deleted', 'db')]) see('MODIFIED', event);
  see('DELETED', pod('a', 'deleted'));
  expect([violations, disrupted]).toEqual([[], ['shop/a', 'shop/b']]);
});

test.each([
  ['MODIFIED', pod('b', 'deleted')],
  ['MODIFIED', pod('b', 'failed')],
  ['DELETED', pod('b')],
])('budgetLedger names a second loss before the replacement is ready: %s %#', (type, second) => {
  const { see, violations } = ledger();
  see('MODIFIED', pod('a', 'deleted'));
  see('ADDED', pod('d', 'starting'));
  see(type, second);
  expect(violations).toEqual(['shop/b on node-b ended, which left 1 healthy pods; budget shop/web demands 2']);
});

test('budgetLedger excuses the pods of dead nodes, but not the next eviction', () => {
  const { see, violations } = ledger(['node-a', 'node-b']);
  for (const name of ['a', 'b', 'c']) see('DELETED', pod(name));
  expect(violations).toEqual([expect.stringContaining('shop/c')]);
});

test('budgetLedger finds losses that the watch has missed', () => {
  const { list, violations } = ledger();
  list([pod('a', 'deleted'), pod('b'), pod('c'), pod('d')]);
  expect(violations).toEqual([]);
  list([pod('d')]);
  expect(violations).toHaveLength(1);
});
