import { expect, test } from 'vitest';
import { bind, clusterFile, specOf } from '../../../test/fake-host/rehearsal.ts';
import type { ReadFact } from '../../model/fact.ts';
import type { JsonObject } from '../../model/json.ts';
import { kubeadmAddonProblems } from './addon-problems.ts';

const cluster = bind(specOf(clusterFile({ masters: 1, workers: 0 })), undefined);
const digest = `@sha256:${'0'.repeat(64)}`;

test.each<[string, string, JsonObject, RegExp]>([
  ['kube-proxy', 'registry.k8s.io/kube-proxy:v1.34.4', { updateStrategy: { type: 'OnDelete' } }, /^$/],
  ['kube-proxy', `registry.k8s.io/kube-proxy:v1.34.4${digest}`, {}, /^warning .*keeps that image after the upgrade, give it v1.35.2/],
  ['kube-proxy', 'mirror.example:5000/kube-proxy:v1.34.4', {}, /^warning /],
  ['kube-proxy', 'mirror.example/kube-proxy:v1.31.0-own.1', {}, /^error .*too old/],
  ['kube-proxy', `registry.k8s.io/kube-proxy${digest}`, {}, /^error .*version is unknown/],
  ['coredns', 'registry.k8s.io/coredns/coredns:v1.12.1', {}, /^$/],
  ['coredns', 'coredns/coredns:1.11.1', {}, /^warning deployment\/coredns .*set image/],
  ['coredns', 'registry.k8s.io/coredns/coredns:v1.12.1', { paused: true }, /^error .*rollout resume/],
])('kubeadmAddonProblems: %s with %s, %j', async (name, image, more, expected) => {
  const items = [{ metadata: { name }, spec: { ...more, template: { spec: { containers: [{ name, image }] } } } }];
  const stdout = JSON.stringify({ kind: name === 'coredns' ? 'DeploymentList' : 'DaemonSetList', items });
  const read: ReadFact = async (_, { parse }) => parse({ code: 0, stdout, stderr: '' });
  const problems = await kubeadmAddonProblems(cluster, 'v1.35.2', read);
  expect(problems.map(({ severity, message, remedy }) => `${severity} ${message} ${remedy}`).join()).toMatch(expected);
});
