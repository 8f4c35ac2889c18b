/** What reaches a pod under default settings: NetworkPolicies, and the add-on ingress. */

import { readFileSync, writeFileSync } from 'node:fs';
import { expect, onTestFinished, test } from 'vitest';
import { onHost, outputOf, trivet, until } from '../../lab/on-lab.ts';
import { defaultsLab } from '../../lab/parts/defaults-lab.ts';
import { hello, object } from '../../lab/parts/outcome-lab.ts';

const { name, file, run, kubectl, given } = defaultsLab();
const namespace = 'network';
const ask = (...args: readonly string[]) => trivet([...args, '-f', file]);
const placed = (apiVersion: string, kind: string, title: string, spec: object) =>
  object(apiVersion, kind, title, { metadata: { name: title, namespace, labels: { app: title } }, spec });

/** Returns the address of a pod on w1. */
async function givenPod(): Promise<string> {
  await kubectl(`wait --for=delete namespace/${namespace}`);
  await given(object('v1', 'Namespace', namespace));
  await kubectl(`-n ${namespace} wait --for=create serviceaccount/default`);
  await given(placed('v1', 'Pod', 'web', { nodeName: 'w1', terminationGracePeriodSeconds: 1, containers: [hello] }));
  await kubectl(`-n ${namespace} wait pod web --for=condition=Ready`);
  return kubectl(`-n ${namespace} get pod web -o 'jsonpath={.status.podIP}'`);
}

test('policies are enforced by default, and dormant ones make status fail until the file decides', async () => {
  const original = readFileSync(file, 'utf8');
  onTestFinished(() => writeFileSync(file, original));
  expect(original).not.toContain('network-policy');
  const address = await givenPod();
  const reaches = async () => (await onHost(name, 'm2', `curl -sf -m 2 http://${address}:8080/`)).code === 0;
  const closed = placed('networking.k8s.io/v1', 'NetworkPolicy', 'closed', { podSelector: {} });
  expect(await reaches()).toBe(true);
  await given(closed);
  await until('the policy refuses', 10, async () => !(await reaches()));
  expect(await ask('status')).toMatchObject({ code: 0 });
  expect(await outputOf(name, 'w1', 'nft list chain ip filter KUBE-ROUTER-INPUT')).toContain('ip daddr 10.96.0.0/16');

  await run('addon', 'remove', 'network-policy');
  expect([await reaches(), readFileSync(file, 'utf8')]).toEqual([true, expect.stringContaining('enforce: false')]);
  const dormant = 'nothing enforces the NetworkPolicies network/closed';
  expect(await ask('status')).toMatchObject({ code: 0, stdout: expect.stringContaining(dormant) });

  // As a cluster of an earlier release.
  writeFileSync(file, original);
  expect(await ask('status')).toMatchObject({ code: 1, stdout: expect.stringContaining(dormant) });
  expect(await ask('up', '-y')).toMatchObject({ code: 0, stderr: expect.stringContaining(dormant) });
  expect(await reaches()).toBe(true);
  await kubectl(`-n ${namespace} delete networkpolicy closed`);
  await run('up');
  await given(closed);
  await until('the policy refuses', 10, async () => !(await reaches()));
  expect(await run('up')).toContain('nothing to change');
});
