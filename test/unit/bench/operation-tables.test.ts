import { expect, test } from 'vitest';
import { endpointMoveTable } from '../../../bench/parts/endpoint-move-result.ts';
import { membersTable } from '../../../bench/parts/members-result.ts';
import { operationsTable } from '../../../bench/parts/operations-result.ts';
import { restoreTable } from '../../../bench/parts/restore-result.ts';

const on = {
  date: '2026-01-02T03:04:05Z',
  cores: 2,
  processor: 'cpu',
  memoryGiB: 24,
  kernel: '6.18',
  node: 'v24',
  commit: 'abc',
  load: 0.1,
};

test('membersTable: compares trivet with its goals, beside the documented commands', () => {
  const table = membersTable({
    on,
    replacement: { trivet: 71.23, byHand: 80 },
    worker: { trivet: 20, byHand: 30 },
    workers: { count: 10, trivet: 50 },
  });
  expect(table).toContain('| 71.2 s | 80.0 s | at most 90 s: met |');
  expect(table).toContain('| ratio of 10 workers to one | 2.50 |  | at most 4: met |');
});

test('membersTable: marks what was not measured', () => {
  const table = membersTable({ on, replacement: {}, worker: { trivet: 20 }, workers: { count: 10 } });
  expect(table).toContain('| not measured | not measured | at most 90 s: not measured |');
  expect(table).toContain('| one worker joined | 20.0 s | not measured |  |');
  expect(table).toContain('| ratio of 10 workers to one | – |  | at most 4: not measured |');
});

test('operationsTable: judges the ratio to the typed commands, and failed requests', () => {
  const renewal = { trivet: { seconds: 40, requests: 400, failed: 0, longestMs: 120 } };
  const table = operationsTable({ on, readers: { status: [0.7, 0.8, 1.2], doctor: [2], up: [], typed: [0.5] }, renewal });
  expect(table).toContain('| `trivet status` | 3 | 0.80 s | 1.20 s | 1.6 | at most 1.5: **missed** |');
  expect(table).toContain('| `trivet up` with nothing to do | 0 | – | – | – | at most 4: not measured |');
  expect(table).toContain('| `trivet certs renew` | 40.0 s | 400 | 0 | at most 0: met | 120 ms |');
  expect(table).toContain('restarted | not measured | – | – |  | – |');
});

test('restoreTable: marks what was not measured', () => {
  const table = restoreTable({ on, megabytes: 100, runs: [{ firstWriteSeconds: 12, seconds: 20 }], byHand: [] });
  expect(table).toContain('| `trivet restore`: first write | 1 | 12.0 s | 12.0 s | at most 30 s: met |');
  expect(table).toContain('| documented commands: first write | 0 | – | not measured |  |');
});

test('endpointMoveTable: counts the failed requests of each client, and judges those of trivet', () => {
  const move = (seconds: number, failed: number) => ({ seconds, withoutApiMs: 300, clients: { kubelets: { requests: 900, failed } } });
  const table = endpointMoveTable({ on, trivet: move(71, 0), byHand: move(60, 230) });
  expect(table).toContain('| time | 71.0 s | 60.0 s | at most 90 s: met |');
  expect(table).toContain('| failed requests: kubelets | 0 of 900 | 230 of 900 |  |');
  expect(table).toContain('| failed requests of all clients | 0 |  | at most 0: met |');
  expect(endpointMoveTable({ on })).toContain('| time | not measured | not measured | at most 90 s: not measured |');
});
