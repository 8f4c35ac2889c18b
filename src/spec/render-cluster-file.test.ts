import fc from 'fast-check';
import { expect, test } from 'vitest';
import { clusterFile, specOf } from '../../test/fake-host/rehearsal.ts';
import { runsOf } from '../../test/parts/every-point.ts';
import type { ClusterSpec, EtcdOptions, SchemeOptions } from '../model/cluster-spec.ts';
import type { Host, Role, Ssh } from '../model/host.ts';
import type { JsonObject } from '../model/json.ts';
import { defaultKubernetesVersion } from '../versions/versions.ts';
import { parseClusterFile } from './parse-cluster-file.ts';
import { formatProblem } from './problem.ts';
import { exampleClusterFile, renderClusterFile } from './render-cluster-file.ts';

const labelText = fc.stringMatching(/^[a-z0-9]([a-z0-9-]{0,10}[a-z0-9])?$/);
const maybe = <T>(arbitrary: fc.Arbitrary<T>) => fc.option(arbitrary, { nil: undefined });
/** Includes texts that YAML could read as another type. */
const word = fc.oneof(
  fc.constantFrom('null', 'true', '1', '0x1f', '1e3', '~', 'no', '2026-01-01', '- a', '# b', 'a: b', '*a', '&a', '%', "'"),
  fc.string({ minLength: 1 }),
);
const path = word.filter((text) => !/\p{Cc}/u.test(text)).map((text) => `/${text.replaceAll(/[./]+/g, '-')}`);
const json = fc.dictionary(word, fc.jsonValue({ maxDepth: 2 }), { maxKeys: 3 }).filter((value) => !JSON.stringify(value).includes('-0'));
const passthrough: fc.Arbitrary<JsonObject> = json.map((value) => JSON.parse(JSON.stringify(value)));

const ssh: fc.Arbitrary<Ssh> = fc.record({
  user: fc.constantFrom('root', 'admin', 'null', '0'),
  port: fc.constantFrom(22, 2222),
  keyFile: maybe(path),
  knownHosts: maybe(path),
  password: maybe(
    fc.oneof(
      path.map((value) => ({ kind: 'file', path: value }) as const),
      fc.constantFrom('A', 'NULL', '_1').map((variable) => ({ kind: 'environment', variable }) as const),
      fc.constant({ kind: 'prompt' } as const),
    ),
  ),
});

const host = (index: number, roles: readonly Role[], sshOfHost: fc.Arbitrary<Ssh>): fc.Arbitrary<Host> => {
  const isNode = roles.includes('master') || roles.includes('worker');
  const labels = fc.dictionary(fc.constantFrom('a', 'null', 'example.org/disk', '1'), fc.constantFrom('', 'ssd', 'true', '1.0', 'null'));
  const taint = fc.record({
    key: fc.constantFrom('a', 'true', 'b.c/d'),
    value: maybe(fc.constantFrom('x', '1')),
    effect: fc.constantFrom('NoSchedule' as const, 'NoExecute' as const),
  });
  return fc.record({
    name: labelText.map((text) => `${text}-${index}`),
    address: fc.constant(`192.0.2.${index + 1}`),
    internalAddress: fc.constantFrom(`192.0.2.${index + 1}`, `192.0.2.${index + 101}`),
    roles: fc.constant(roles),
    ssh: sshOfHost,
    labels: isNode ? labels : fc.constant({}),
    taints: isNode ? fc.array(taint, { maxLength: 2 }) : fc.constant([]),
    interface: maybe(fc.constantFrom('eth0', '0', 'null')),
  });
};

const vrrp = {
  preempt: fc.boolean(),
  virtualRouterId: maybe(fc.integer({ min: 1, max: 255 })),
  advertSeconds: fc.integer({ min: 1, max: 4095 }).map((hundredths) => hundredths / 100),
  interface: maybe(fc.constantFrom('eth0', 'true')),
  multicast: fc.boolean(),
};
const balancer = fc.constantFrom('haproxy' as const, 'nginx' as const);
const schemeOptions: fc.Arbitrary<SchemeOptions> = fc.oneof(
  fc.record({ kind: fc.constant('vip-on-masters' as const), proxy: fc.oneof(fc.constant('none' as const), balancer), ...vrrp }),
  fc.record({ kind: fc.constant('external-pair' as const), proxy: fc.oneof(fc.constant('lvs' as const), balancer), ...vrrp }),
  fc.constant({ kind: 'external' } as const),
  fc.record({ kind: fc.constant('local-proxy' as const), proxy: balancer }),
  fc.record({ kind: fc.constant('local-care' as const), backend: fc.constantFrom('nft' as const, 'ipvs' as const, 'proxy' as const) }),
);
const etcdOptions: fc.Arbitrary<EtcdOptions> = fc.oneof(
  fc.constant({ kind: 'stacked' } as const),
  fc.constant({ kind: 'hosted' } as const),
  fc.record({ kind: fc.constantFrom('stacked' as const, 'hosted' as const), quota: fc.constantFrom('8Gi', '512Mi') }),
  fc.record({
    kind: fc.constant('foreign' as const),
    endpoints: fc.constantFrom(['https://192.0.2.61:2379'], ['https://a:1', 'https://b.example.org:2379', 'https://192.0.2.61:65535']),
    caFile: path,
    certFile: path,
    keyFile: path,
  }),
);

/** Hosts that are valid for the scheme and the etcd topology. */
function rolesFor(scheme: SchemeOptions['kind'], etcd: EtcdOptions['kind'], together: boolean): readonly (readonly Role[])[] {
  const members: readonly (readonly Role[])[] = etcd === 'hosted' && !together ? [['etcd'], ['etcd'], ['etcd']] : [];
  const master: readonly Role[] = [
    'master',
    ...(together && etcd === 'hosted' ? ['etcd' as const] : []),
    ...(together ? ['worker' as const] : []),
  ];
  const pair: readonly (readonly Role[])[] = scheme === 'external-pair' ? [['lb'], ['lb']] : [];
  return [master, master, master, ['worker'], ['worker'], ...members, ...pair];
}

function endpointOf({ kind, ...scheme }: SchemeOptions) {
  const proxied = 'proxy' in scheme && scheme.proxy !== 'none';
  const ports = kind === 'external' || kind === 'external-pair' || (kind === 'vip-on-masters' && proxied) ? [443, 8443, 16443] : [6443];
  return fc.record({
    domain: fc.constantFrom('apiserver.cluster.local', 'null', '1e3.example.org'),
    address: fc.constant(kind === 'local-proxy' ? '127.0.0.1' : '192.0.2.200'),
    port: fc.constantFrom(...ports),
    extraSans: fc.uniqueArray(fc.constantFrom('a.example.org', '203.0.113.1', '*.example.org')),
  });
}

/** kubeadm's sections must not contradict the scheme; their other fields are passed through. */
const spec: fc.Arbitrary<ClusterSpec> = fc
  .tuple(schemeOptions, etcdOptions, fc.boolean(), fc.boolean())
  .chain(([scheme, etcd, together, sameSsh]) =>
    fc.record({
      name: labelText,
      hosts: (sameSsh ? ssh.map((one) => fc.constant(one)) : fc.constant(ssh)).chain((of) =>
        fc.tuple(...rolesFor(scheme.kind, etcd.kind, together).map((roles, index) => host(index, roles, of))),
      ),
      kubernetes: fc.record({
        version: fc.constantFrom('v1.34.4', 'v1.35.0-rc.1'),
        ignorePreflightErrors: fc.uniqueArray(fc.constantFrom('SystemVerification', 'Swap', 'all')),
        kubeadm: fc.record({
          cluster: fc.record({ featureGates: fc.dictionary(word, fc.boolean()) }),
          init: fc.record({ bootstrapTokens: fc.array(passthrough) }),
          join: fc.record({ skipPhases: fc.array(word) }),
          kubelet: fc.record({ logging: passthrough }),
          kubeProxy: fc.oneof(fc.constant({}), fc.record({ logging: passthrough })),
        }),
        files: fc.uniqueArray(fc.record({ path: fc.constantFrom('/etc/kubernetes/audit.yaml', '/a/1'), source: path }), {
          selector: (file) => file.path,
        }),
      }),
      endpoint: endpointOf(scheme),
      schemeOptions: fc.constant(scheme),
      etcdOptions: fc.constant(etcd),
      nodeFailover: fc.constantFrom('standard', 'fast'),
      fencing: fc.constantFrom({ watchdog: '/dev/watchdog1' }, { powerOff: 'off "$TRIVET_HOST"' }),
      replicatedData: fc.constant([{ apiVersion: 'example.org/v1', resource: 'queues', field: 'status.isSynced', healthy: ['true'] }]),
      controlPlaneFirst: fc.boolean(),
      repair: fc.boolean(),
      security: fc.constantFrom('none', 'standard', 'strict'),
      oidc: fc.constant({ issuer: 'https://id.example.org', clientId: '123', groupsClaim: 'roles' }),
      reservedMemory: fc.constantFrom('auto', 'none', '2Gi'),
      profile: fc.constantFrom('standard', 'good-lan'),
      certificates: fc.constantFrom('upload', 'copy'),
      programs: maybe(fc.constantFrom('bundled', 'host')),
      directories: maybe(fc.constant({ containerd: '/data/containerd', kubelet: '/data/kubelet' })),
      containerd: maybe(fc.constantFrom('bundled', 'host')),
      dns: fc.record({ on: fc.constantFrom('masters', 'workers', 'all'), as: fc.constantFrom('deployment', 'daemonset') }),
      network: fc.record({
        podSubnet: fc.constant('10.244.0.0/16'),
        serviceSubnet: fc.constantFrom('10.96.0.0/12', '172.20.0.0/16'),
        dnsDomain: fc.constantFrom('cluster.local', 'k8s'),
        podNetwork: fc.oneof(
          fc.constant({ kind: 'builtin' } as const),
          path.map((manifest) => ({ kind: 'manifest', path: manifest }) as const),
        ),
      }),
      backup: fc.record({
        everyHours: maybe(fc.constantFrom(1, 6, 24)),
        keep: fc.integer({ min: 1, max: 1000 }),
        keepDays: fc.integer({ min: 1, max: 3650 }),
        copies: maybe(
          fc.constant({ directory: '/mnt/a b', certificate: '-----BEGIN CERTIFICATE-----\nMIIB+/==\n-----END CERTIFICATE-----\n' }),
        ),
      }),
      bundle: maybe(path),
      lab: maybe(labelText),
      addons: word.map((text) => [{ name: 'local-path' }, { name: 'no', chart: '/chart', values: { text } }]),
      drillBudgets: fc.dictionary(fc.constantFrom('new-connections', 'recover', 'dns-failures'), fc.nat(1e9), { noNullPrototype: true }),
    }),
  );

// Each run has other specs. The short file takes longer, because every key is tried without its value.
test.each([
  ['short', 15, {}],
  ['full', 60, { full: true, schema: '../schema.json' }],
])('renderClusterFile: the %s file is parsed as the same spec', (_, numRuns, options) => {
  fc.assert(
    fc.property(spec, (original) => {
      const text = renderClusterFile(original, options);
      const result = parseClusterFile(text, { path: 'cluster.yaml', directory: '/elsewhere', home: '/home/operator' });
      if (result.kind === 'problems') throw new Error(`${result.problems.map(formatProblem).join('\n')}\n${text}`);
      expect(result.spec).toEqual(original);
    }),
    { numRuns: runsOf(numRuns) },
  );
});

test('renderClusterFile: with default settings, the short file has only the version, the hosts and the fast failover', () => {
  expect(exampleClusterFile()).toBe(`# trivet plan shows what would be done, trivet up does it. trivet explain spec lists all settings.
apiVersion: trivet.dev/v1alpha1
kind: Cluster
metadata:
  name: kubernetes
spec:
  kubernetes:
    version: ${defaultKubernetesVersion}
  hosts:
    - { name: m1, address: 192.0.2.11, roles: [ master ] }
    - { name: m2, address: 192.0.2.12, roles: [ master ] }
    - { name: m3, address: 192.0.2.13, roles: [ master ] }
    - { name: w1, address: 192.0.2.21, roles: [ worker ] }
  nodeFailover: fast
`);
});

test('renderClusterFile: writes root and port 22 where ssh_config has other values', () => {
  const spec = specOf(clusterFile({ masters: 1, workers: 0 }));
  expect(renderClusterFile(spec)).not.toContain('root');
  const text = renderClusterFile(spec, { sshDefaults: () => ({ user: 'debian', port: 2222 }) });
  expect(text).toMatch(/user: root\n +port: 22\n/);
});
