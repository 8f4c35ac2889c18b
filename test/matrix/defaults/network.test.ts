/** What reaches a pod under default settings: NetworkPolicies, and the add-on ingress. TRIVET_INGRESS_BUNDLE: a bundle with Traefik. */

import { readFileSync, writeFileSync } from 'node:fs';
import { expect, onTestFinished, test } from 'vitest';
import { labNetwork } from '../../../src/lab/lab-plan.ts';
import { onHost, outputOf, trivet, until } from '../../lab/on-lab.ts';
import { defaultsLab } from '../../lab/parts/defaults-lab.ts';
import { hello, object } from '../../lab/parts/outcome-lab.ts';

const { name, file, run, kubectl, given, set, bundle, refusal } = defaultsLab();
/** Each test has its own: a namespace stays Terminating while an aggregated API is down. */
let namespace = '';
const ask = (...args: readonly string[]) => trivet([...args, '-f', file]);
const placed = (apiVersion: string, kind: string, title: string, spec: object) =>
  object(apiVersion, kind, title, { metadata: { name: title, namespace, labels: { app: title } }, spec });

/** Returns the address of a pod on w1. */
async function givenPod(): Promise<string> {
  namespace = `network-${Date.now()}`;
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
  const dormant = `nothing enforces the NetworkPolicies ${namespace}/closed`;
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

test('ingress serves only its own Ingresses, by path element, and its ports follow the firewall', async () => {
  const original = readFileSync(file, 'utf8');
  const onWorker = (script: string) => outputOf(name, 'w1', script);
  onTestFinished(async () => {
    await onWorker('nft delete table inet own; true');
    await run('addon', 'remove', 'ingress').finally(() => writeFileSync(file, original));
    expect(await onWorker('nft list tables; ls /etc/trivet/kernel-state')).not.toMatch(/trivet-ports|port-gate/);
  }, 300_000);
  await givenPod();
  const backend = { service: { name: 'web', port: { number: 8080 } } };
  const route = (title: string, ingressClassName?: string, path = '/healthz') =>
    placed('networking.k8s.io/v1', 'Ingress', title, {
      ingressClassName,
      rules: [{ host: `${title}.example`, http: { paths: [{ path, pathType: 'Prefix', backend }] } }],
    });
  await given(placed('v1', 'Service', 'web', { selector: { app: 'web' }, ports: [{ port: 8080 }] }));
  await given(route('plain'), route('short', undefined, '/health'));
  const status = { loadBalancer: { ingress: [{ ip: '192.0.2.250' }] } };
  await kubectl(`-n ${namespace} patch ingress plain --subresource=status --type=merge -p '${JSON.stringify({ status })}'`);
  set('addons', [{ name: 'ingress', replicas: 1, gatewayApi: 'none', nodeSelector: { 'kubernetes.io/hostname': 'w1' } }]);
  await (process.env.TRIVET_INGRESS_BUNDLE ? set('bundle', process.env.TRIVET_INGRESS_BUNDLE) : bundle());
  expect.soft(await ask('up', '-y')).toMatchObject({ code: 0, stderr: expect.stringMatching(/become reachable.*network-\d+\/plain/) });
  const answer = async (title = 'plain') =>
    (await onHost(name, 'm2', `curl -s -m 3 -o /dev/null -w '%{http_code}' -H 'Host: ${title}.example' http://192.0.2.21/healthz`)).stdout;
  expect.soft([await answer(), await answer('short')]).toEqual(['200', '404']);

  const installed = readFileSync(file, 'utf8');
  set('addons', [{ name: 'ingress', gatewayApi: 'none' }]);
  set('scheme', { kind: 'vip-on-masters', proxy: 'haproxy' });
  set('controlPlaneEndpoint', { address: labNetwork.vip, port: 443 });
  set('network.serviceSubnet', '10.96.0.0/16');
  expect.soft(await refusal('endpoint', 'move')).toContain('it would take port 443 from the endpoint of the API');
  writeFileSync(file, installed);

  const other = object('networking.k8s.io/v1', 'IngressClass', 'internal', { spec: { controller: 'traefik.io/ingress-controller' } });
  await given(other, route('inner', 'internal'), route('own', 'traefik'));
  await until('the later Ingress is served', 30, async () => (await answer('own')) === '200');
  expect
    .soft([await answer('inner'), await kubectl(`-n ${namespace} get ingress plain`)])
    .toEqual(['404', expect.stringContaining('192.0.2.250')]);

  await onWorker(
    'systemctl kill -s STOP trivet-kernel-state; iptables -t nat -F PREROUTING; iptables -t nat -F OUTPUT; nft flush table ip cni_hostport; true',
  );
  const dead = await ask('status').finally(() => onWorker('nft flush ruleset; systemctl kill -s CONT trivet-kernel-state'));
  expect.soft(dead).toMatchObject({ code: 1, stdout: expect.stringContaining('port 80 and 443 does not lead to it') });
  await until('the ports are back', 90, async () => (await answer()) === '200');

  const firewall = (rules: string) =>
    onWorker(
      `nft 'table inet own { chain input { type filter hook input priority 0; }; }; flush table inet own; ${rules
        .split(';')
        .map((rule) => `add rule inet own input ${rule}`)
        .join(';')}' && /usr/local/lib/trivet/kernel-state check; true`,
    );
  const closed = 'iifname != lo tcp dport { 80, 443 } drop';
  await firewall(closed);
  expect.soft(await answer()).toBe('000');
  await firewall(`ip saddr 192.0.2.12 accept;${closed}`);
  expect.soft([await answer(), (await onHost(name, 'm3', 'curl -s -m 3 http://192.0.2.21/')).code]).toEqual(['200', 28]);

  // As a node of an earlier release.
  await firewall(closed);
  await onWorker('rm /etc/trivet/kernel-state/port-gate; systemctl restart trivet-kernel-state; nft delete table ip trivet-ports');
  expect.soft(await refusal('addon', 'add', 'ingress', '--again')).toContain('accept tcp dport { 80, 443 }');
  expect.soft(await answer()).toBe('200');
});
