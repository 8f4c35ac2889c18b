import { expect, test } from 'vitest';
import { largeClusterFile } from '../../../test/fake-host/large-cluster.ts';
import { bind, specOf } from '../../../test/fake-host/rehearsal.ts';
import { portGateSteps } from '../../components/pod-network/host-ports.ts';
import type { ReadFact } from '../../model/fact.ts';
import { completedMarker } from '../../model/receipt.ts';
import { olderImages } from '../named-addons.ts';
import { nodeProblems } from '../node-problems.ts';
import { endpointProblems, hostProblems } from './host-problems.ts';
import { ingress } from './ingress.ts';
import { ingressProblems } from './problems.ts';

test.each([
  ['install', ['CustomResourceDefinition', 'GatewayClass', 'Gateway']],
  ['existing', ['GatewayClass', 'Gateway']],
  ['none', []],
])('gatewayApi: %s brings %j', (gatewayApi, kinds) => {
  const { gateway } = Object(ingress).parameters({ name: 'ingress', gatewayApi });
  expect([...new Set(gateway.map(({ kind }: { kind: string }) => kind))]).toEqual(kinds);
});

const argumentsOf = (options: object): string[] => Object(ingress).parameters({ name: 'ingress', ...options }).args;

test('prefixes match by path element, and only an address is written into the status of Ingresses', () => {
  expect(argumentsOf({})).toContain('--providers.kubernetesingress.strictprefixmatching=true');
  const publishes = (options: object) => argumentsOf(options).some((one) => one.includes('publishedservice'));
  expect([publishes({}), publishes({ address: '192.0.2.240' })]).toEqual([false, true]);
});

test('the older Traefik stands in only where the newest is lacking, and the entry names no image', () => {
  expect(olderImages({ name: 'ingress' }, () => true)).toMatchObject([{ reference: 'docker.io/library/traefik:v3.7.1' }]);
  expect([olderImages({ name: 'ingress' }, () => false), olderImages({ name: 'ingress', image: 'a:1' }, () => true)]).toEqual([[], []]);
});

/** `answers`: the output of the facts whose name has the key. */
function inputOf(answers: Record<string, string>, endpoint = 'port: 8443') {
  const cluster = bind(
    specOf(largeClusterFile(4).replace('100 }', `100, ${endpoint} }\n  scheme: {kind: vip-on-masters, proxy: haproxy}`)),
    undefined,
  );
  const read: ReadFact = async (host, { name, parse }) =>
    parse({ code: 0, stdout: Object.entries(answers).find(([key]) => name.includes(key))?.[1] ?? '', stderr: '' }, host);
  const [host = expect.unreachable()] = cluster.hosts;
  return { cluster, master: host, host, read };
}

const onHost = (input: ReturnType<typeof inputOf>, options = {}) => hostProblems({ name: 'ingress', ...options }, input, input.host);

test('the port of the endpoint is refused before anything listens there, unless Traefik has an address or other nodes', async () => {
  const input = inputOf({}, 'port: 443');
  const taken = { severity: 'error', host: 'm1', message: expect.stringContaining('port 443 from the endpoint') };
  expect(await onHost(input)).toMatchObject([taken]);
  expect([await onHost(input, { address: '192.0.2.240' }), await onHost(input, { nodeSelector: { rack: 'r4' } })]).toEqual([[], []]);
  expect(await endpointProblems({ ...input, cluster: { ...input.cluster, addons: [{ name: 'ingress' }] } })).toContainEqual(
    expect.objectContaining(taken),
  );
});

test('a node that joins is checked although the add-on has not changed', async () => {
  const input = inputOf({ 'host-listeners': '==section sockets\n0: 00000000:0050 00000000:0000 0A\n' });
  const read: ReadFact = (host, fact) =>
    fact.name === 'kubernetes-state' && host.name !== 'worker-4'
      ? Promise.resolve(fact.parse({ code: 0, stdout: completedMarker, stderr: '' }, host))
      : input.read(host, fact);
  expect(await nodeProblems({ ...input, read }, [{ name: 'ingress' }], [])).toMatchObject([{ severity: 'error', host: 'worker-4' }]);
});

test('a port that serves against the firewall is not closed until the firewall or the file decides', async () => {
  const gated = async (stdout: string, options = {}) => {
    const input = inputOf({ 'port-state': stdout });
    const steps = await portGateSteps({ ...input, cluster: { ...input.cluster, addons: [{ name: 'ingress', ...options }] } });
    return [steps.length > 0, ...(await onHost(input, options))];
  };
  const stops = { severity: 'error', remedy: expect.stringContaining('ufw allow 80,443/tcp') };
  expect(await gated('80\n443\nufw\nbypassed\n')).toMatchObject([false, stops]);
  expect(await gated('80\n443\nufw\nbypassed\n', { restricted: true })).toEqual([true]);
  expect(await gated('ufw\nbypassed\n')).toEqual([true]);
  expect(await gated('443\nfirewalld\n')).toMatchObject([
    true,
    { severity: 'warning', message: expect.stringContaining('--add-port=443/tcp') },
  ]);
});

test('the plan names the Ingresses that become reachable, or that are no longer served', async () => {
  const list = (...items: object[]) => JSON.stringify({ kind: 'List', items });
  const item = (name: string, spec: object, annotations = {}) => ({ metadata: { namespace: 'a', name, annotations }, spec });
  const answers = {
    'ingresses.': list(
      item('plain', {}),
      item('own', { ingressClassName: 'traefik' }),
      item('inner', { ingressClassName: 'internal' }),
      item('old', {}, { 'kubernetes.io/ingress.class': 'nginx' }),
    ),
    'ingressclasses.': list(item('internal', { controller: 'traefik.io/ingress-controller' })),
  };
  const messages = async (more: object) =>
    (await ingressProblems({ name: 'ingress' }, inputOf({ ...answers, ...more }))).map(({ message }) => message);
  expect(await messages({})).toEqual([expect.stringMatching(/become reachable.*: a\/plain(, | and )a\/own$/)]);
  expect(await messages({ 'deployment traefik': '{"spec":{}}' })).toEqual([expect.stringMatching(/no longer served.*: a\/inner$/)]);
});

test('the plan names an exact path that a prefix hides', async () => {
  const paths = Object.entries({ '/': 'Prefix', '/api': 'Prefix', '/api/health': 'Exact', '/apiary': 'Exact' });
  const rules = [{ http: { paths: paths.map(([path, pathType]) => ({ path, pathType })) } }];
  const input = inputOf({
    'ingresses.': JSON.stringify({ metadata: { namespace: 'a', name: 'b' }, spec: { rules } }),
    'deployment traefik': '{"spec":{}}',
  });
  expect(await ingressProblems({ name: 'ingress' }, input)).toMatchObject([
    { message: expect.stringContaining('path /api/health of a/b:') },
  ]);
});
