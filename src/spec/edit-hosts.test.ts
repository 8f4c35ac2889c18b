import { describe, expect, test } from 'vitest';
import { withAddress, withCopiedHost, withNewHosts, withoutAdopted, withoutHosts, withReplacedHost } from './edit-hosts.ts';

const file = `# Our cluster.
spec:
  hosts:
    # first rack
    - { name: m1, address: 192.0.2.11, roles: [master] }   # the founder
    - name: m2
      address: 192.0.2.12 # by the window
      labels:
        disk: "ssd"
    # second rack

    - name: m3
      address: 192.0.2.13
  bundle: ./bundle   # offline
`;

describe('withoutHosts', () => {
  test('removes the lines of the hosts only: comments and layout stay', () => {
    expect(withoutHosts(file, ['m1'])).toBe(file.replace(/.*name: m1.*\n/, ''));
    expect(withoutHosts(file, ['m2'])).toBe(file.replace(/ {4}- name: m2\n(.*\n){3}/, ''));
    expect(withoutHosts(file, ['m3', 'm1', 'm9'])).toBe(file.replace(/.*name: m1.*\n/, '').replace(/ {4}- name: m3\n.*\n/, ''));
  });

  test('undefined where a program cannot edit safely, and for the last host', () => {
    expect(withoutHosts(file, ['m1', 'm2', 'm3'])).toBeUndefined();
    expect(withoutHosts('spec: [', ['m1'])).toBeUndefined();
  });
});

test('withReplacedHost: changes the name and address in place, and keeps everything else', () => {
  const other = { name: 'm4', address: '192.0.2.14' };
  expect(withReplacedHost(file, 'm2', other)).toBe(file.replace('name: m2', 'name: m4').replace('192.0.2.12', '192.0.2.14'));
  expect(withReplacedHost(file, 'm1', other)).toBe(file.replace('name: m1', 'name: m4').replace('192.0.2.11', '192.0.2.14'));
  expect(withReplacedHost(file, 'm9', other)).toBeUndefined();
  expect(
    withReplacedHost(file.replace('address: 192.0.2.13', 'address: 192.0.2.13\n      internalAddress: 10.0.0.3'), 'm3', other),
  ).toBeUndefined();
});

test('withAddress: changes the address between the hosts, and the one for SSH only if it is the same', () => {
  expect(withAddress(file, 'm2', '192.0.2.112')).toBe(file.replace('192.0.2.12', '192.0.2.112'));
  const both = (internal: string) => file.replace('address: 192.0.2.13', `address: 192.0.2.13\n      internalAddress: ${internal}`);
  expect(withAddress(both('10.0.0.3'), 'm3', '10.0.1.3')).toBe(both('10.0.1.3'));
  expect(withAddress(both('192.0.2.13'), 'm3', '10.0.1.3')).toBe(both('192.0.2.13').replaceAll('192.0.2.13', '10.0.1.3'));
  expect(withAddress(file, 'm9', '192.0.2.19')).toBeUndefined();
});

test('withCopiedHost: adds a host like another one below it', () => {
  const copy = '    - { name: m4, address: 192.0.2.14, labels: { disk: ssd } }\n';
  expect(withCopiedHost(file, 'm2', { name: 'm4', address: '192.0.2.14' })).toBe(file.replace('    # second', `${copy}    # second`));
  expect(withCopiedHost(file, 'm9', { name: 'm4', address: '192.0.2.14' })).toBeUndefined();
});

test('withNewHosts: adds lines after the last host', () => {
  const added = '    - { name: w1, address: 192.0.2.21, roles: [worker] }\n';
  expect(withNewHosts(file, [{ name: 'w1', address: '192.0.2.21', role: 'worker' }])).toBe(file.replace('  bundle', `${added}  bundle`));
});

test.each([
  [
    'on one line',
    '    - { name: m1, address: 192.0.2.11, roles: [master], adopted: true }\n',
    '    - { name: m1, address: 192.0.2.11, roles: [master] }\n',
  ],
  [
    'on several lines',
    '    - name: m1\n      address: 192.0.2.11\n      roles:\n        - master\n      adopted: true\n      labels: { a: b }\n',
    '    - name: m1\n      address: 192.0.2.11\n      roles:\n        - master\n      labels: { a: b }\n',
  ],
])('withoutAdopted removes the mark %s', (_, line, expected) => {
  expect(withoutAdopted(`spec:\n  hosts:\n${line}`, 'm1')).toBe(`spec:\n  hosts:\n${expected}`);
  expect(withoutAdopted(`spec:\n  hosts:\n${expected}`, 'm1')).toBe(`spec:\n  hosts:\n${expected}`);
});

test.each(['no', '101'])('withNewHosts: quotes the name %s, which is no text without quotes', (name) => {
  const added = withNewHosts('spec:\n  hosts:\n    - { name: m1 }\n', [{ name, address: '192.0.2.21', role: 'worker' }]);
  expect(added).toContain(`name: "${name}", address: 192.0.2.21`);
});
