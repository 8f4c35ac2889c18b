import { describe, expect, test } from 'vitest';
import { parse, stringify } from 'yaml';
import { withAddon, withoutAddon } from './edit-addons.ts';
import { withEndpoint, withKey } from './edit-endpoint.ts';
import { withAddress, withCopiedHost, withHeir, withNewHosts, withoutFormer, withoutHosts, withReplacedHost } from './edit-hosts.ts';
import { withKubernetesKey, withVersion } from './edit-version.ts';

const w9 = { name: 'w9', address: '198.51.100.29' };
const vip = { scheme: 'vip-on-masters', address: '198.51.100.10', port: undefined, serviceSubnet: '10.96.0.0/12', without: [] };
const edits = Object.entries<(text: string) => string | undefined>({
  join: (text) =>
    withNewHosts(text, [
      { ...w9, role: 'worker', user: 'a, b' },
      { name: 'w8', address: '198.51.100.28', role: 'worker' },
    ]),
  'remove the first': (text) => withoutHosts(text, ['m1']),
  'remove one': (text) => withoutHosts(text, ['w1']),
  'remove the last two': (text) => withoutHosts(text, ['w1', 'w2']),
  replace: (text) => withReplacedHost(text, 'w1', w9),
  copy: (text) => withCopiedHost(text, 'w1', w9),
  renumber: (text) => withAddress(text, 'w2', w9.address),
  upgrade: (text) => withVersion(text, 'v1.37.1', '/new bundle'),
  bundle: (text) => withKey(text, 'bundle', '/b'),
  cgroups: (text) => withKubernetesKey(text, 'ignorePreflightErrors', ['Mem']),
  'move to an address': (text) => withEndpoint(text, vip),
  'move with options': (text) => withEndpoint(text, { ...vip, address: undefined, scheme: { kind: 'local-proxy', proxy: 'nginx' } }),
  'addon add': (text) => withAddon(text, { name: 'metallb', addresses: ['198.51.100.240/29'] }),
  'addon remove': (text) => withoutAddon(text, 'ingress'),
});

const file = `# 1
spec: # 2
  # 3
  scheme: # 4
    kind: local-care
  controlPlaneEndpoint:
    # 5
    domain: api.example.org # 6
    # 7
    port: 6443
  network:
    podSubnet: 10.200.0.0/16 # 8
  kubernetes: { version: &version v1.36.1 } # 9
  hosts:
    # 10
    - { name: m1, address: 198.51.100.11, roles: [master], labels: { version: *version } }
    # 11
    - adopted: true
      name: &first w1
      address: 198.51.100.21
      roles: &work [worker]
      labels: &rack
        rack: a
    # 12
    - { name: w2, address: 198.51.100.22, roles: *work, labels: *rack }
  addons: [ingress, local-path] # 13
  hooks:
    beforeJoin:
      - hosts: [*first]
        run: |
          mount /data
# 14
`;
const data: unknown = parse(file);
const plain = stringify(data, { aliasDuplicateObjects: false });

describe.each(edits)('%s', (_, edit) => {
  const wanted: unknown = parse(edit(plain) ?? '');

  test('keeps comments, and the meaning of all aliases', () => {
    const edited = edit(file) ?? '';
    expect(wanted).not.toEqual(data);
    expect(parse(edited)).toEqual(wanted);
    expect(edited.match(/# \d+/g)).toEqual(file.match(/# \d+/g));
  });

  test('keeps line ends', () => {
    expect(edit(file.replaceAll('\n', '\r\n'))).toBe(edit(file)?.replaceAll('\n', '\r\n'));
  });

  test.each([
    ['lists without indentation', stringify(data, { indent: 4, indentSeq: false })],
    ['flow style', stringify(data, { collectionStyle: 'flow' })],
    ['quoted keys', stringify(data, { defaultStringType: 'QUOTE_DOUBLE' })],
    ['no last line end', `${plain}  lab: a`.replace('\n  lab: a', '\n# end')],
  ])('edits a file with %s', (__, text) => {
    expect(parse(edit(text) ?? '')).toEqual(wanted);
  });

  test('leaves JSON as JSON', () => {
    for (const indent of [0, 2]) expect(JSON.parse(edit(JSON.stringify(data, null, indent)) ?? '')).toEqual(wanted);
  });
});

test('the anchors of a removed host move to the next one that uses them', () => {
  const hosts = (...lines: readonly string[]) => `spec:\n  hosts:\n${lines.map((line) => `    - { ${line} }\n`).join('')}`;
  const [first, others] = ['roles: &work [worker], labels: &rack { rack: a }', 'roles: *work, labels: *rack'];
  expect(withoutHosts(hosts(`name: w1, ${first}`, `name: w2, ${others}`, `name: w3, ${others}`), ['w1'])).toBe(
    hosts(`name: w2, ${first}`, `name: w3, ${others}`),
  );
});

test("an edit that would have to rewrite a chart's values is left to the operator", () => {
  expect(withoutAddon('spec:\n  addons:\n    - { name: a, values: &v { b: no } }\n    - { name: b, values: *v }\n', 'a')).toBeUndefined();
});

describe('files and hooks that name a host', () => {
  const named = (files: string, hook: string, ...hosts: readonly string[]) =>
    `spec:\n  hosts:\n${hosts.map((host) => `    - { name: ${host} }\n`).join('')}  files:\n    - { path: /a, hosts: [${files}] } # mine\n    - { path: /b }\n  hooks:\n    beforeJoin: [{ run: a, hosts: [${hook}] }]\n`;
  const [one, nine] = ['w1, address: 198.51.100.21', 'w9, address: 198.51.100.29'];

  test('follow its replacement', () => {
    expect(withReplacedHost(named('m1, w1', '198.51.100.21', one), 'w1', w9)).toBe(named('m1, w9', '198.51.100.29', nine));
  });

  test('name both hosts while the new one joins first', () => {
    const both = withHeir(named('w1', 'w1, m1', one, nine), 'w1', 'w9') ?? '';
    expect(both).toBe(named('w1, w9', 'w1, m1, w9', one, nine));
    expect(withoutFormer(both, 'w1', 'w9')).toBe(named('w9', 'm1, w9', one, nine));
  });

  test('stay if the operator has chosen some for the new host', () => {
    expect(withHeir(named('w1', 'w9', one, nine), 'w1', 'w9')).toBe(named('w1', 'w9', one, nine));
  });
});
