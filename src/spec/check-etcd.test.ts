import { describe, expect, test } from 'vitest';
import { describeEndpoint } from './etcd-endpoint.ts';
import { sampleProblems, sampleResult, threeMasters } from './sample-file.ts';

const endpoint = 'controlPlaneEndpoint: {address: 192.0.2.100}\n';
const members = (count: number) => Array.from({ length: count }, (_, index) => `e${index + 1} ${31 + index} etcd`);
const urls = (count: number) => Array.from({ length: count }, (_, index) => `https://192.0.2.${31 + index}:2379`).join(', ');
const files = 'caFile: ca.crt, certFile: ~/client.crt, keyFile: /etc/client.key';

test('a quota alone is that of a stacked etcd, and does not hide hosts of role etcd', () => {
  const spec = `${endpoint}etcd: {quota: 4Gi}`;
  expect(sampleResult({ spec })).toMatchObject({ kind: 'ok', spec: { etcdOptions: { kind: 'stacked', quota: '4Gi' } } });
  expect(sampleProblems({ spec: spec.replace('4Gi', '8GB') })).toEqual([expect.stringContaining('a size such as 4Gi')]);
  expect(sampleProblems({ spec, hosts: [...threeMasters, ...members(3)] }).join()).toContain('external');
});

describe('etcdFindings: members on hosts of role etcd', () => {
  test.each(['etcd: external', 'etcd: {topology: external}'])('%s is complete', (etcd) => {
    expect(sampleResult({ spec: endpoint + etcd, hosts: [...threeMasters, ...members(3)] })).toMatchObject({
      kind: 'ok',
      spec: { etcdOptions: { kind: 'hosted' } },
      warnings: [],
    });
  });

  test('refuses a cluster without members', () => {
    expect(sampleProblems({ spec: `${endpoint}etcd: {topology: external}` })).toEqual([
      'c:7:20 spec.etcd.topology: no host has the role etcd; expected three hosts of role etcd (control-plane nodes can have it too), or the endpoints of your own etcd',
    ]);
  });

  test('refuses an even number at the last member, or accepts it with a warning', () => {
    const sample = { spec: `${endpoint}etcd: external`, hosts: [...threeMasters, ...members(4)] };
    const arithmetic = '4 etcd members tolerate the loss of 1, no more than 3 do';
    expect(sampleProblems(sample)).toEqual([`c:15:7 spec.hosts[6]: ${arithmetic}; expected 3 or 5; --allow-even accepts 4`]);
    expect(sampleResult(sample)).toMatchObject({ problems: [{ code: 'EVEN_ETCD' }] });
    expect(sampleResult({ ...sample, allowEven: true })).toMatchObject({ kind: 'ok', warnings: [arithmetic] });
  });

  test('allows an even number of control-plane nodes: they have no votes', () => {
    const hosts = ['m1 11 master', 'm2 12 master', ...members(3)];
    expect(sampleResult({ spec: `${endpoint}etcd: external`, hosts })).toMatchObject({ kind: 'ok', warnings: [] });
  });

  test('refuses certificates without endpoints', () => {
    expect(
      sampleProblems({ spec: `${endpoint}etcd: {topology: external, caFile: ca.crt}`, hosts: [...threeMasters, ...members(3)] }),
    ).toEqual([
      'c:7:30 spec.etcd.caFile: without endpoints trivet creates the certificates itself; expected also the endpoints of your etcd, or leave this out',
    ]);
  });

  test('refuses options of external etcd with stacked', () => {
    expect(sampleProblems({ spec: `${endpoint}etcd: {topology: stacked, endpoints: []}` })).toEqual([
      'c:7:29 spec.etcd.endpoints: stacked has no endpoints; it is an option of external',
    ]);
  });
});

describe('etcdFindings: a user-provided etcd', () => {
  const own = (etcd: string) => ({ spec: `${endpoint}etcd: {topology: external, ${etcd}}` });

  test('is complete, with absolute paths', () => {
    expect(sampleResult(own(`endpoints: [${urls(3)}], ${files}`))).toMatchObject({
      kind: 'ok',
      spec: {
        etcdOptions: {
          kind: 'foreign',
          endpoints: ['https://192.0.2.31:2379', 'https://192.0.2.32:2379', 'https://192.0.2.33:2379'],
          caFile: '/clusters/ca.crt',
          certFile: '/home/operator/client.crt',
          keyFile: '/etc/client.key',
        },
      },
    });
  });

  test('refuses endpoints together with hosts of role etcd', () => {
    const sample = { ...own(`endpoints: [${urls(1)}], ${files}`), hosts: [...threeMasters, 'e1 31 etcd'] };
    expect(sampleProblems(sample)).toEqual([
      'c:12:46 spec.hosts[3].roles: spec.etcd.endpoints names your own etcd, so no host can have the role etcd; expected either the endpoints or hosts of role etcd',
    ]);
  });

  test('reports each missing file', () => {
    expect(sampleProblems(own(`endpoints: [${urls(1)}]`))).toEqual([
      "c:7:3 spec.etcd.caFile: missing; expected the path of your etcd's CA certificate",
      'c:7:3 spec.etcd.certFile: missing; expected the path of a client certificate for your etcd',
      "c:7:3 spec.etcd.keyFile: missing; expected the path of the client certificate's private key",
    ]);
  });

  test('refuses an empty list of endpoints', () => {
    expect(sampleProblems(own(`endpoints: [], ${files}`))).toEqual([
      'c:7:41 spec.etcd.endpoints: there are no endpoints; expected a client URL for each member, such as https://192.0.2.31:2379; or leave it out and give hosts the role etcd',
    ]);
  });

  test('refuses an even number, or accepts it with a warning', () => {
    const sample = own(`endpoints: [${urls(2)}], ${files}`);
    expect(sampleProblems(sample)).toEqual([
      'c:7:41 spec.etcd.endpoints: with 2 etcd endpoints the cluster stops when either one fails; expected 1 or 3; --allow-even accepts 2',
    ]);
    expect(sampleResult({ ...sample, allowEven: true })).toMatchObject({
      kind: 'ok',
      warnings: [expect.stringContaining('with 2 etcd endpoints the cluster stops')],
    });
  });

  test('refuses a repeated member', () => {
    expect(sampleProblems(own(`endpoints: [${urls(2)}, https://192.0.2.31:2379], ${files}`))).toEqual([
      'c:7:92 spec.etcd.endpoints[2]: https://192.0.2.31:2379 is already endpoint 1; expected each member once',
    ]);
  });

  test('profile good-lan is accepted with a warning', () => {
    const { spec } = own(`endpoints: [${urls(1)}], ${files}`);
    expect(sampleResult({ spec: `${spec}\nprofile: good-lan` })).toMatchObject({
      kind: 'ok',
      warnings: [expect.stringContaining('does not change your own etcd')],
    });
  });
});

test.each([
  [
    'http://192.0.2.31:2379',
    "http://192.0.2.31:2379 is not encrypted: anybody on the network could read the cluster's Secrets",
    'https://192.0.2.31:2379',
  ],
  ['192.0.2.31', undefined, 'https://192.0.2.31:2379'],
  ['https://e1.example.org', undefined, 'https://e1.example.org:2379'],
  ['https://192.0.2.31:2379/', undefined, 'https://192.0.2.31:2379'],
  ['https://192.0.2.31:2379/v3', undefined, undefined],
  ['https://192.0.2.31:70000', undefined, undefined],
  ['https://192.0.2.310:2379', undefined, undefined],
  ['https://user:secret@192.0.2.31:2379', undefined, undefined],
  ['https://[2001:db8::1]:2379', undefined, undefined],
  ['https://127.0.0.1:2379', 'the control-plane nodes cannot reach your etcd at 127.0.0.1', undefined],
  ['https://localhost:2379', 'localhost is a different host on each control-plane node', undefined],
])('describeEndpoint: %s is wrong', (text, message, suggestion) => {
  expect(describeEndpoint(text)).toEqual({
    kind: 'wrong',
    ...(message === undefined ? {} : { message }),
    ...(suggestion === undefined ? {} : { suggestion }),
  });
});

test.each(['https://192.0.2.31:2379', 'https://e1.example.org:12379'])('describeEndpoint: %s', (text) => {
  expect(describeEndpoint(text)).toEqual({ kind: 'ok', address: text.replace('https://', '') });
});
