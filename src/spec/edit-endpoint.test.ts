import { expect, test } from 'vitest';
import { withAddon } from './edit-addons.ts';
import { withEndpoint } from './edit-endpoint.ts';
import { withVersion } from './edit-version.ts';

const file = `# Mine.
metadata: { name: one }
spec:
  # The hosts.
  hosts:
    - { name: m1, address: 192.0.2.11, roles: [master] } # first
    - { name: l1, address: 192.0.2.31, roles: [lb] }
  scheme: { kind: external-pair, proxy: haproxy } # old
  controlPlaneEndpoint:
    domain: api.example
    address: 192.0.2.100
  # The end.
  certificates: copy
`;
const settings = { scheme: 'local-care/nft', address: undefined, port: undefined, serviceSubnet: '10.96.0.0/12', without: ['l1'] };

test('withEndpoint changes the scheme, the endpoint and the hosts that it no longer uses, and keeps the rest with its comments', () => {
  expect(withEndpoint(file, settings)).toBe(`# Mine.
metadata: { name: one }
spec:
  # The hosts.
  hosts:
    - { name: m1, address: 192.0.2.11, roles: [master] } # first
  scheme: local-care/nft # old
  controlPlaneEndpoint:
    domain: api.example
  # The end.
  certificates: copy
  network:
    serviceSubnet: 10.96.0.0/12
`);
});

test('withEndpoint leaves no empty map, and adds what is missing', () => {
  const plain = 'spec:\n  hosts: []\n  controlPlaneEndpoint: { address: 192.0.2.100 }\n';
  const edited = withEndpoint(plain, { ...settings, without: [], scheme: { kind: 'local-proxy', proxy: 'nginx' } });
  expect(edited).toBe(
    'spec:\n  hosts: []\n  scheme:\n    kind: local-proxy\n    proxy: nginx\n  network:\n    serviceSubnet: 10.96.0.0/12\n',
  );
  expect(withEndpoint(plain, { ...settings, without: [], address: '192.0.2.9', port: 8443 })).toContain(
    '  controlPlaneEndpoint: { address: 192.0.2.9, port: 8443 }\n',
  );
});

test('withEndpoint: an endpoint that was an address gets a name, and the address again if it is asked for', () => {
  const plain = 'spec:\n  controlPlaneEndpoint:\n    domain: 192.0.2.11\n    address: 192.0.2.11\n';
  const moved = withEndpoint(plain, { ...settings, serviceSubnet: undefined, without: [], address: '192.0.2.100' }) ?? '';
  expect(moved).toBe('spec:\n  controlPlaneEndpoint:\n    address: 192.0.2.100\n  scheme: local-care/nft\n');
  const back = { scheme: 'external', domain: '192.0.2.11', address: '192.0.2.11', port: undefined, serviceSubnet: undefined, without: [] };
  expect(withEndpoint(moved, back)).toBe(
    'spec:\n  controlPlaneEndpoint:\n    address: 192.0.2.11\n    domain: 192.0.2.11\n  scheme: external\n',
  );
});

test('withEndpoint adds the load balancers again that a move has removed', () => {
  const plain = 'spec:\n  hosts:\n    - { name: m1, address: 192.0.2.11, roles: [master] }\n  scheme: local-care\n';
  const l1 = { name: 'l1', address: '192.0.2.31', internalAddress: '192.0.2.31' };
  const l2 = { name: 'l2', address: '203.0.113.2', internalAddress: '192.0.2.32' };
  const back = { scheme: 'external-pair', address: '192.0.2.101', port: undefined, serviceSubnet: undefined, without: [] };
  expect(withEndpoint(plain, { ...back, balancers: [l1, l2] })).toContain(
    `    - { name: l1, address: 192.0.2.31, roles: [lb] }\n    - { name: l2, address: 203.0.113.2, internalAddress: 192.0.2.32, roles: [lb] }\n`,
  );
});

test('withEndpoint gives up on a file that it cannot edit', () => {
  expect(withEndpoint('spec: [', settings)).toBeUndefined();
});

test('a file with empty documents is edited like one without', () => {
  const framed = (text: string | undefined) => `---\n# ours\n---\n${text}---\n`;
  const edits = [
    (text: string) => withEndpoint(text, settings),
    (text: string) => withAddon(text, { name: 'ingress' }),
    (text: string) => withVersion(text, '1.37.3', undefined),
  ];
  for (const edit of edits) expect(edit(framed(file))).toBe(framed(edit(file)));
});
