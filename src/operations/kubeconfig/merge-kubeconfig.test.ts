import { expect, test } from 'vitest';
import { parse, parseAllDocuments } from 'yaml';
import { readKubeconfig } from '../../kubernetes/kubeconfig.ts';
import { Failure } from '../../model/failure.ts';
import { adminKubeconfig, type Server } from './admin-kubeconfig.ts';
import { freeContextName, mergeKubeconfig } from './merge-kubeconfig.ts';

const adminConf = `apiVersion: v1
clusters:
- cluster:
    certificate-authority-data: Y2E=
    server: https://apiserver.cluster.local:6443
  name: kubernetes
contexts:
- context: { cluster: kubernetes, user: kubernetes-admin }
  name: kubernetes-admin@kubernetes
current-context: kubernetes-admin@kubernetes
kind: Config
users:
- name: kubernetes-admin
  user: { client-certificate-data: Y2VydA==, client-key-data: a2V5 }
`;
const vip: readonly Server[] = [{ node: undefined, url: 'https://192.0.2.100:6443' }];
const make = (context: string, servers = vip) => adminKubeconfig({ adminConf, context, serverName: undefined, servers, current: 0 });

const users = `# my clusters
apiVersion: v1
kind: Config
preferences: {}
clusters:
- name: kubernetes
  cluster: {server: https://198.51.100.1:6443, certificate-authority-data: b3RoZXI=} # at work
contexts:
- name: work
  context: {cluster: kubernetes, user: me}
users:
- name: me
  user: {token: do-not-lose}
current-context: work
`;

test('mergeKubeconfig: keeps other clusters, users and comments, and makes the new context the current one', () => {
  const text = mergeKubeconfig(users, make('prod'));
  expect(text).toContain('# my clusters');
  expect(text).toContain('# at work');
  const config = parse(text);
  expect(config.contexts.map(({ name }: { name: string }) => name)).toEqual(['work', 'prod']);
  expect(config.users).toContainEqual({ name: 'me', user: { token: 'do-not-lose' } });
  expect(config['current-context']).toBe('prod');
});

test('mergeKubeconfig: the second time changes nothing', () => {
  const once = mergeKubeconfig(users, make('prod'));
  expect(mergeKubeconfig(once, make('prod'))).toBe(once);
});

test.each(['', '\n', 'apiVersion: v1\nkind: Config\nclusters: null\ncontexts: null\nusers: null\n'])('mergeKubeconfig: %j', (text) => {
  const merged = mergeKubeconfig(text, make('prod'));
  expect(readKubeconfig(merged)).toMatchObject({ servers: ['https://192.0.2.100:6443'], ca: 'ca', cert: 'cert' });
  expect(merged).not.toMatch(/^\{/);
});

test.each(['token: [a', '- token: secret-content', 'clusters: secret-content'])(
  'mergeKubeconfig: refuses %j and quotes nothing',
  (text) => {
    expect(() => mergeKubeconfig(text, make('prod'))).toThrow(Failure);
    expect(() => mergeKubeconfig(text, make('prod'))).not.toThrow(/secret-content/);
  },
);

test('freeContextName: leaves the name to another cluster, keeps it for the same one', () => {
  expect(freeContextName(users, 'prod', make)).toBe('prod');
  expect(freeContextName(users, 'kubernetes', make)).toBe('kubernetes-2');
  const sameAddress = users.replace('https://198.51.100.1:6443', 'https://192.0.2.100:6443');
  expect(freeContextName(sameAddress, 'kubernetes', make)).toBe('kubernetes-2');
  expect(freeContextName(mergeKubeconfig('', make('kubernetes')), 'kubernetes', make)).toBe('kubernetes');
  expect(freeContextName('', 'kubernetes', make, [users])).toBe('kubernetes-2');
});

test('mergeKubeconfig: keeps the namespace of a context, and refuses another kind of file', () => {
  const chosen = mergeKubeconfig('', make('prod')).replace(/^( +)user: prod-admin$/m, '$&\n$1namespace: shop');
  expect(mergeKubeconfig(chosen, make('prod'))).toContain('namespace: shop');
  expect(() => mergeKubeconfig('kind: Cluster\n', make('prod'))).toThrow('its kind is not Config');
});

test('freeContextName: leaves a name whose user belongs to another cluster, also if only the cluster names differ', () => {
  const kubeadms = users.replace('name: me', 'name: kubernetes-admin');
  const eachNode = (context: string) => make(context, [{ node: 'm1', url: 'https://192.0.2.11:6443' }]);
  expect(freeContextName(kubeadms, 'kubernetes', eachNode)).toBe('kubernetes-2');
  const merged = mergeKubeconfig(kubeadms, eachNode('kubernetes-2'));
  expect(merged).toContain('do-not-lose');
  expect(freeContextName(merged, 'kubernetes-2', eachNode)).toBe('kubernetes-2');
});

test('adminKubeconfig: a context for each control-plane node, all with one user', () => {
  const servers = ['m1', 'm2'].map((node, index) => ({ node, url: `https://192.0.2.1${index + 1}:6443` }));
  const config = adminKubeconfig({ adminConf, context: 'c', serverName: 'apiserver.cluster.local', servers, current: 1 });
  expect(config.contexts.map(({ name }) => name)).toEqual(['c@m1', 'c@m2']);
  expect(config.users).toHaveLength(1);
  expect(readKubeconfig(mergeKubeconfig('', config))).toMatchObject({
    servers: ['https://192.0.2.12:6443'],
    serverName: 'apiserver.cluster.local',
  });
});

test('adminKubeconfig: rejects an invalid admin.conf without quoting it', () => {
  const refused = () =>
    adminKubeconfig({ adminConf: 'key: secret-content', context: 'c', serverName: undefined, servers: vip, current: 0 });
  expect(refused).toThrow(Failure);
  expect(refused).not.toThrow(/secret-content/);
});

test.each(['no', 'y', 'off', '1_000', '0b1', '0o17', '1e3'])(
  'mergeKubeconfig: quotes the name %s, which kubectl would not read as text',
  (name) => {
    const merged = mergeKubeconfig(users, make(name));
    expect(merged).toContain(`- name: "${name}"`);
    expect(merged).toContain(`current-context: "${name}"`);
  },
);

test('mergeKubeconfig: an unquoted yes of the user stays a boolean', () => {
  expect(mergeKubeconfig(users.replace('server:', 'insecure-skip-tls-verify: yes, server:'), make('prod'))).toContain('verify: yes,');
});

test.each([
  ['only a comment', '# mine\n', '# mine'],
  ['only dashes', '# mine\n---\n', '# mine'],
  ['null', 'null\n', 'kind: Config'],
  ['dashes at the end', `${users}---\n`, 'do-not-lose'],
  ['dashes at the start', `%YAML 1.1\n# mine\n---\n${users}...\n`, 'do-not-lose'],
  ['a second document', `${users}---\nkind: [ignored\n`, '---\nkind: [ignored\n'],
  ['two files in one', `${users}${users.replace('do-not-lose', 'other')}`, 'do-not-lose'],
  ['merge keys', users.replace('- name: me', '- &me\n  name: me').replace('current-', '- {<<: *me, name: you}\ncurrent-'), '<<: *me'],
  ...['1234e5678', '0123', '12345678901234567890123'].map((token) => [token, users.replace('do-not-lose', token), `: ${token}`]),
  ['JSON', JSON.stringify(parse(users), undefined, '\t'), 'do-not-lose'],
])('mergeKubeconfig: a file with %s gets the cluster where kubectl reads it, and loses nothing', (_, text, kept) => {
  const merged = mergeKubeconfig(text, make('prod'));
  expect(merged).toContain(kept);
  const seen = parseAllDocuments(merged, { uniqueKeys: false })[0]?.toJS();
  expect([seen['current-context'], seen.contexts.at(-1).name, seen.users.at(-1).name]).toEqual(['prod', 'prod', 'prod-admin']);
  expect(mergeKubeconfig(merged, make('prod'))).toBe(merged);
});

test.each([
  ['replicas: 3\n', /another kind/],
  ['apiVersion: v2\nname: chart\n', /another kind/],
  ['users: [{name: a, user: {token: *S3cret}}]\n', /^(?!.*S3cret).*an alias/],
])('mergeKubeconfig: refuses %j', (text, why) => expect(() => mergeKubeconfig(text, make('prod'))).toThrow(why));
