import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, test } from 'vitest';
import { defaultKubernetesVersion } from '../versions/versions.ts';
import { parseClusterFile } from './parse-cluster-file.ts';
import { formatProblem } from './problem.ts';

const options = { path: 'cluster.yaml', directory: '/clusters', home: '/home/operator' };

const good = `apiVersion: trivet.dev/v1alpha1
kind: Cluster
metadata: {name: demo}
spec:
  lab: demo
  kubernetes: {version: v1.34.4, ignorePreflightErrors: [SystemVerification]}
  bundle: /abs/path
  ssh: {user: root, keyFile: /abs/key, knownHosts: /abs/known_hosts}
  controlPlaneEndpoint: {domain: apiserver.cluster.local, address: 192.0.2.100, port: 6443}
  scheme: vip-on-masters
  hosts:
    - {name: m1, address: 192.0.2.11, roles: [master]}
    - {name: m2, address: 192.0.2.12, roles: [master]}
    - {name: m3, address: 192.0.2.13, roles: [master]}
    - {name: w1, address: 192.0.2.21, roles: [worker]}
`;

/** `line:column path: message`, shortened; the golden file has the complete texts. */
function problems(text: string, more: { allowEven?: boolean } = {}): readonly string[] {
  const result = parseClusterFile(text, { ...options, ...more });
  return result.kind === 'ok' ? [] : result.problems.map(({ line, column, path, message }) => `${line}:${column} ${path}: ${message}`);
}

function replaced(from: string, to: string): string {
  expect(good).toContain(from);
  return good.replace(from, to);
}

describe('parseClusterFile: a valid file', () => {
  test('fills in the defaults', () => {
    const ssh = { user: 'root', port: 22, keyFile: '/abs/key', password: undefined, knownHosts: '/abs/known_hosts' };
    const host = (name: string, address: string, role: string) => {
      return { name, address, internalAddress: address, roles: [role], ssh, labels: {}, taints: [], interface: undefined };
    };
    expect(parseClusterFile(good, options)).toEqual({
      kind: 'ok',
      warnings: [],
      spec: {
        name: 'demo',
        hosts: [
          host('m1', '192.0.2.11', 'master'),
          host('m2', '192.0.2.12', 'master'),
          host('m3', '192.0.2.13', 'master'),
          host('w1', '192.0.2.21', 'worker'),
        ],
        kubernetes: {
          version: 'v1.34.4',
          ignorePreflightErrors: ['SystemVerification'],
          kubeadm: { cluster: {}, init: {}, join: {}, kubelet: {}, kubeProxy: {} },
          files: [],
        },
        endpoint: { domain: 'apiserver.cluster.local', address: '192.0.2.100', port: 6443, extraSans: [] },
        schemeOptions: {
          kind: 'vip-on-masters',
          proxy: 'none',
          preempt: false,
          virtualRouterId: undefined,
          advertSeconds: 0.12,
          interface: undefined,
          multicast: false,
        },
        etcdOptions: { kind: 'stacked' },
        profile: 'standard',
        certificates: 'upload',
        dns: { on: 'masters', as: 'deployment' },
        backup: { everyHours: 6, keep: 28, keepDays: 30, copies: undefined },
        network: { podSubnet: '10.244.0.0/16', serviceSubnet: '10.96.0.0/12', dnsDomain: 'cluster.local', podNetwork: { kind: 'builtin' } },
        bundle: '/abs/path',
        lab: 'demo',
        drillBudgets: {},
      },
    });
  });

  test('reads which bundles to accept, and the registries with their logins', () => {
    const publicKey = 'RWQVwTUXelM3TuJeUI94snPWcc3bmJ6OwE3rR7J3BH31f58UVVG8odIw';
    const registries = `registries:
    - { host: registry.k8s.io, mirror: "https://r.example.org/k8s/", caFile: ca.crt }
    - { host: "r.example.org:5000", login: { username: puller, password: { file: secrets/r } } }`;
    const bundle = `bundle: { path: ../b.tar, digest: "sha256:${'a'.repeat(64)}", publicKey: ${publicKey} }`;
    expect(parseClusterFile(replaced('bundle: /abs/path', `${bundle}\n  ${registries}`), options)).toMatchObject({
      kind: 'ok',
      spec: {
        bundle: '/b.tar',
        bundleTrust: { digest: 'a'.repeat(64), publicKey },
        registryOptions: [
          { host: 'registry.k8s.io', mirror: 'https://r.example.org/k8s', login: undefined, caFile: '/clusters/ca.crt' },
          { host: 'r.example.org:5000', login: { username: 'puller', password: { kind: 'file', path: '/clusters/secrets/r' } } },
        ],
      },
    });
  });

  test('makes paths absolute, and lets a host override single SSH settings', () => {
    const text = replaced('bundle: /abs/path', 'bundle: ../b.tar')
      .replace('keyFile: /abs/key', 'keyFile: ~/.ssh/key, password: {file: secrets/p}')
      .replace('192.0.2.21, roles', '192.0.2.21, ssh: {user: admin, port: 2222, password: {prompt: true}}, roles');
    const result = parseClusterFile(text, options);
    expect(result).toMatchObject({ kind: 'ok', spec: { bundle: '/b.tar' } });
    const shared = { keyFile: '/home/operator/.ssh/key', knownHosts: '/abs/known_hosts' };
    expect(result.kind === 'ok' && [result.spec.hosts[0]?.ssh, result.spec.hosts[3]?.ssh]).toEqual([
      { ...shared, user: 'root', port: 22, password: { kind: 'file', path: '/clusters/secrets/p' } },
      { ...shared, user: 'admin', port: 2222, password: { kind: 'prompt' } },
    ]);
  });

  test('a single control-plane node is its own endpoint by default', () => {
    const single = good.replace(/ {4}- \{name: m[23].*\n/g, '').replace('address: 192.0.2.100, ', '');
    expect(parseClusterFile(single, options)).toMatchObject({ kind: 'ok', spec: { endpoint: { address: '192.0.2.11' } } });
  });

  test('accepts anchors and aliases', () => {
    const text = replaced('roles: [master]}\n    - {name: m2', 'roles: &r [master]}\n    - {name: m2').replace(
      '192.0.2.12, roles: [master]',
      '192.0.2.12, roles: *r',
    );
    expect(problems(text)).toEqual([]);
  });
});

/** One change to the valid file, and all problems that it must cause. */
const cases: readonly (readonly [name: string, from: string, to: string, ...expected: string[]])[] = [
  ['unknown key', 'address: 192.0.2.12', 'adress: 192.0.2.12', '13:18 spec.hosts[1].adress: unknown key'],
  ['unknown key at the top', 'kind: Cluster', 'kind: Cluster\nkin: 1', '3:1 kin: unknown key'],
  ['key for another place', 'roles: [worker]', 'roles: [worker], user: x', '15:56 spec.hosts[3].user: unknown key; write ssh: {user: …}'],
  ['missing key', 'name: w1, ', '', '15:7 spec.hosts[3].name: missing'],
  ['wrong API version', 'v1alpha1', 'v2', '1:13 apiVersion: the format of a newer trivet'],
  ['version as a number', 'v1.34.4', '1.34', '6:25 spec.kubernetes.version: 1.34 is incomplete: write v1.34.4'],
  ['wrong type for a list', 'roles: [worker]', 'roles: worker', '15:46 spec.hosts[3].roles: "worker" is not valid'],
  ['wrong type for a map', '{name: demo}', 'demo', '3:11 metadata: "demo" is not valid'],
  ['empty value', 'bundle: /abs/path', 'bundle:', '7:3 spec.bundle: nothing is not valid'],
  ['port out of range', 'port: 6443', 'port: 65536', '9:87 spec.controlPlaneEndpoint.port: the number 65536 is not valid'],
  ['host name that is no label', 'name: w1', 'name: W_1', '15:14 spec.hosts[3].name: "W_1" is not valid'],
  ['address that is none', '192.0.2.21', '192.0.2.321', '15:27 spec.hosts[3].address: "192.0.2.321" is not valid'],
  ['loopback address', '192.0.2.21', '127.0.0.1', '15:27 spec.hosts[3].address: other hosts cannot reach 127.0.0.1'],
  ['IPv6', '192.0.2.21', "'2001:db8::1'", '15:27 spec.hosts[3].address: IPv6 is not supported yet'],
  ['duplicate key', 'name: w1', 'name: w1, name: w1', '15:18 : duplicate key'],
  ['duplicate name', 'name: m2', 'name: m1', '13:14 spec.hosts[1].name: the name m1 is already used by spec.hosts[0]'],
  ['duplicate address', '192.0.2.21', '192.0.2.13', '15:27 spec.hosts[3].address: the address 192.0.2.13 is already used by m3'],
  [
    'duplicate internal address',
    'address: 192.0.2.21',
    'address: 198.51.100.21, internalAddress: 192.0.2.13',
    '15:59 spec.hosts[3].internalAddress: the internal address 192.0.2.13 is already used by m3',
  ],
  ['no role', 'roles: [worker]', 'roles: []', '15:46 spec.hosts[3].roles: an empty list is not valid'],
  ['unknown scheme', 'scheme: vip-on-masters', 'scheme: vip', '10:11 spec.scheme: "vip" is not valid'],
  [
    'scheme option',
    'scheme: vip-on-masters',
    'scheme: {kind: vip-on-masters, virtualRouterId: 256}',
    '10:51 spec.scheme.virtualRouterId: the number 256 is not valid',
  ],
  [
    'scheme option misspelt',
    'scheme: vip-on-masters',
    'scheme: {kind: vip-on-masters, premt: true}',
    '10:34 spec.scheme.premt: unknown key',
  ],
  [
    'adverts too fine',
    'scheme: vip-on-masters',
    'scheme: {kind: vip-on-masters, advertSeconds: 0.123}',
    '10:49 spec.scheme.advertSeconds: the number 0.123 is not valid',
  ],
  [
    'VIP of a master',
    '192.0.2.100',
    '192.0.2.12',
    '9:68 spec.controlPlaneEndpoint.address: 192.0.2.12 is the address of m2: without that host the other control-plane nodes could not be reached',
  ],
  ['VIP of a worker', '192.0.2.100', '192.0.2.21', '9:68 spec.controlPlaneEndpoint.address: 192.0.2.21 is the address of w1'],
  [
    'VIP on another network',
    '192.0.2.100',
    '203.0.113.9',
    '9:68 spec.controlPlaneEndpoint.address: 203.0.113.9 is not on the network of m1 (192.0.2.11), m2 (192.0.2.12), m3 (192.0.2.13)',
  ],
  [
    'VIP that is multicast',
    '192.0.2.100',
    '224.0.0.18',
    "9:68 spec.controlPlaneEndpoint.address: 224.0.0.18 cannot be the endpoint's address",
  ],
  ['no VIP', 'address: 192.0.2.100, ', '', '9:3 spec.controlPlaneEndpoint.address: missing'],
  [
    'VIP in the service subnet',
    'scheme: vip-on-masters',
    'network: {serviceSubnet: 192.0.2.96/28}',
    '9:68 spec.controlPlaneEndpoint.address: 192.0.2.100 is inside serviceSubnet 192.0.2.96/28',
  ],
  [
    'hosts in the pod subnet',
    'scheme: vip-on-masters',
    'network: {podSubnet: 192.0.2.16/20}',
    '9:68 spec.controlPlaneEndpoint.address: 192.0.2.100 is inside podSubnet 192.0.2.16/20',
    '10:24 spec.network.podSubnet: 192.0.2.16/20 is not the start of a subnet',
    '10:24 spec.network.podSubnet: 192.0.2.16/20 contains m1 (192.0.2.11), m2 (192.0.2.12), m3 (192.0.2.13), w1 (192.0.2.21)',
  ],
  [
    'overlapping subnets',
    'scheme: vip-on-masters',
    'network: {podSubnet: 10.100.0.0/16}',
    '10:3 spec.network.serviceSubnet: 10.96.0.0/12 overlaps podSubnet 10.100.0.0/16',
  ],
  [
    'pod subnet too small',
    'scheme: vip-on-masters',
    'network: {podSubnet: 10.1.0.0/23}',
    '10:24 spec.network.podSubnet: 10.1.0.0/23 is large enough for 2 nodes only, each with a /24',
  ],
  [
    'service subnet too large',
    'scheme: vip-on-masters',
    'network: {serviceSubnet: 11.0.0.0/8}',
    '10:28 spec.network.serviceSubnet: 11.0.0.0/8 is too large for kubeadm',
  ],
  [
    'subnet without prefix',
    'scheme: vip-on-masters',
    'network: {podSubnet: 10.1.0.0}',
    '10:24 spec.network.podSubnet: "10.1.0.0" is not valid',
  ],
  [
    'passthrough that is the own key of something',
    'version: v1.34.4,',
    'version: v1.34.4, kubeadm: {clusterConfiguration: {apiServer: {certSANs: [a]}}},',
    '6:79 spec.kubernetes.kubeadm.clusterConfiguration.apiServer.certSANs: trivet sets this from spec.controlPlaneEndpoint.extraSANs; leave it out here',
  ],
  [
    'passthrough that is no map',
    'version: v1.34.4,',
    'version: v1.34.4, kubeadm: {kubeletConfiguration: [1]},',
    '6:66 spec.kubernetes.kubeadm.kubeletConfiguration: a list is not valid',
  ],
  [
    'label that is a number',
    'roles: [worker]',
    'roles: [worker], labels: {a.b/c: 5}',
    '15:72 spec.hosts[3].labels["a.b/c"]: the number 5 is not valid',
  ],
  ['password of two kinds', 'user: root', 'user: root, password: {env: A, file: b}', '8:31 spec.ssh.password: a map is not valid'],
  [
    'bracket without end',
    'roles: [worker]}',
    'roles: [worker}',
    '15:53 : not valid YAML: ] is missing, or the lines before it are not indented enough',
    '15:54 : not valid YAML: } is missing, or the lines before it are not indented enough',
  ],
  ['tab for indentation', '  lab: demo', '\tlab: demo', '5:1 : a tab in the indentation; YAML allows only spaces'],
];

test.each(cases)('parseClusterFile: %s', (_, from, to, ...expected) => {
  expect(expected.length).toBeGreaterThan(0);
  expect(problems(replaced(from, to))).toEqual(expected);
});

describe('parseClusterFile: the number of control-plane nodes', () => {
  const withMasters = (...roles: readonly string[]) =>
    good.replace(
      / {4}- (.|\n)*$/,
      roles.map((role, index) => `    - {name: h${index}, address: 192.0.2.${index + 1}, roles: [${role}]}\n`).join(''),
    );

  test('refuses a cluster without one', () => {
    expect(problems(withMasters('worker'))).toEqual(['11:3 spec.hosts: no host has the role master']);
  });

  test.each([
    [2, 'with 2 control-plane nodes the cluster stops when either one fails'],
    [4, '4 control-plane nodes tolerate the loss of 1, no more than 3 do'],
  ])('%i are refused with the arithmetic, or accepted with it as a warning', (count, arithmetic) => {
    const text = withMasters(...Array.from({ length: count }, () => 'master'));
    expect(parseClusterFile(text, options)).toMatchObject({
      kind: 'problems',
      problems: [{ code: 'EVEN_MASTERS', line: 11 + count, message: arithmetic }],
    });
    expect(parseClusterFile(text, { ...options, allowEven: true })).toMatchObject({ kind: 'ok', warnings: [arithmetic] });
  });

  test('accepts nine with a warning', () => {
    const result = parseClusterFile(withMasters(...Array.from({ length: 9 }, () => 'master')), options);
    expect(result).toMatchObject({ kind: 'ok', warnings: [expect.stringContaining('9 control-plane nodes')] });
  });
});

test('formatProblem: all problems of golden/bad-cluster.yaml, as shown in a terminal', async () => {
  const text = readFileSync(join(import.meta.dirname, 'golden/bad-cluster.yaml'), 'utf8');
  const result = parseClusterFile(text, options);
  expect(JSON.stringify(result)).not.toContain('hunter2');
  const formatted = result.kind === 'problems' ? result.problems.map(formatProblem).join('\n') : '';
  await expect(`${formatted}\n`).toMatchFileSnapshot('golden/bad-cluster.problems.txt');
});

test('parseClusterFile: the default version is the one of this release', () => {
  const result = parseClusterFile(replaced('version: v1.34.4, ', ''), options);
  expect(result).toMatchObject({ kind: 'ok', spec: { kubernetes: { version: defaultKubernetesVersion } } });
});

describe('parseClusterFile: names as real hosts have them', () => {
  test.each([
    ['VM_4_12', 'vm-4-12'],
    ['101', '"101"'],
  ])('the host name %s is refused, with %s instead', (name, suggestion) => {
    const result = parseClusterFile(replaced('name: w1', `name: ${name}`), options);
    expect(result.kind === 'ok' ? '' : result.problems.map(formatProblem).join()).toContain(suggestion);
  });

  test('a user of a directory service has an @', () => {
    expect(problems(replaced('user: root', 'user: jane@corp.example'))).toEqual([]);
  });
});

test('parseClusterFile: recognises an inventory of Ansible, and prints none of its passwords', () => {
  const result = parseClusterFile("m1 ansible_host=192.0.2.11 ansible_password='hunter two'\n[etcd]\nm1\n", {
    path: 'hosts',
    directory: '/',
  });
  const text = result.kind === 'problems' ? result.problems.map(formatProblem).join('\n') : '';
  expect(text).toContain('trivet init --from hosts');
  expect(text).not.toMatch(/hunter|two/);
});

test('parseClusterFile: empty documents do not count', () => {
  expect(problems(`---\n# ours\n---\n${good}---\n`)).toEqual([]);
});

const problemsOf = (text: string) => {
  const result = parseClusterFile(text, options);
  return result.kind === 'problems' ? result.problems : [];
};

test.each([
  '\n    url: http://p\n    login:\n      username: ana\n      password：S3cret',
  '{url: http://p, login: {username: ana, password:S3cret}}',
  '{url: http://p, login: {username: ana, password: {value: S3cret}}}',
  '{url: p, login: {username: ana, pasword: S3cret}}',
  '\n    url: http://p\n    login:\n      username: ana\n      密码: S3cret',
  '{url: http://p, auth: "ana:S3cret"}',
  '{url: http://p, login: {username: ana, password: my,S3cret}}',
  '{url:http://ana:S3cret@p:3128}',
  '{url: http://ana:S3cret,S3cret@p:3128}',
  '{url: "http://ana:my S3cret@p:3128"}',
  '{url: "http：//ana：S3cret＠p:3128"}',
])('no error shows a mistyped password: %j', (proxy) => {
  const problems = problemsOf(`${good}  proxy: ${proxy}\n`);
  expect(problems).not.toEqual([]);
  expect(JSON.stringify(problems)).not.toContain('S3cret');
});

test('a manifest is named as one', () => {
  expect(problemsOf('apiVersion: v1\nkind: ConfigMap\n').map(formatProblem)).toEqual([
    expect.stringContaining('addon add NAME --manifest'),
  ]);
});

test('a file below another file is refused', () => {
  const problems = problemsOf(`${good}  files: [{path: /etc/x, source: a}, {path: /etc/xy, source: a}, {path: /etc/x/y, source: a}]\n`);
  expect(problems).toMatchObject([{ path: 'spec.files[2].path', message: expect.stringContaining('a file and a directory') }]);
});

test('a file that was copied with its code fence has one problem', () => {
  expect(parseClusterFile('```yaml\n# Ours.\nkind: Cluster\nspec: {}\n```\n', { path: 'c', directory: '/' })).toMatchObject({
    problems: [{ line: 1, message: expect.stringContaining('a code fence') }],
  });
});
