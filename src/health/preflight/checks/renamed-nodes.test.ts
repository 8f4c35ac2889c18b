import { expect, test } from 'vitest';
import { healthy, healthySurvey, testCluster } from '../healthy-survey.ts';
import { renamedNodes } from './renamed-nodes.ts';

const [m1] = testCluster.hosts;
if (m1 === undefined) throw new Error('no host');
const { traces, built } = healthy(m1);
if (traces === undefined || built === undefined) throw new Error('the healthy survey lacks facts');
const base = { traces, built };

/** m1 belongs to the cluster, and its apiserver's certificate has these names. */
const survey = (names: readonly string[], clusterName = 'test') =>
  healthySurvey({
    m1: {
      traces: { ...base.traces, hasReceipt: true, clusterName },
      built: { ...base.built, certificate: { sha256: '', names } },
    },
  });
const common = ['kubernetes', 'kubernetes.default.svc', 'apiserver.cluster.local', '192.0.2.11', 'localhost'];

test('renamedNodes: no problem for a node with its own name, a new host, or a host of another cluster', () => {
  expect(renamedNodes(healthySurvey())).toEqual([]);
  expect(renamedNodes(survey(['m1', 'm2', 'm3', ...common]))).toEqual([]);
  expect(renamedNodes(survey(['master-1', ...common], 'other'))).toEqual([]);
});

test('renamedNodes: refuses a node that was built under another name, and names it', () => {
  expect(renamedNodes(survey(['master-1', 'master-2', ...common]))).toEqual([
    expect.objectContaining({
      severity: 'error',
      host: 'm1',
      message: expect.stringContaining('(one of master-1, master-2)'),
      remedy: expect.stringContaining('--master NAME=192.0.2.11'),
    }),
  ]);
});
