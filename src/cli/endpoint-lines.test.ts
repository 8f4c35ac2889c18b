import { expect, test } from 'vitest';
import { bind, clusterFile, specOf } from '../../test/fake-host/rehearsal.ts';
import { endpointLines } from './endpoint-lines.ts';

const file = clusterFile({ masters: 3, workers: 1 });

function linesOf(scheme: string): string {
  const text = file.replace('spec:\n', `spec:\n  scheme: ${scheme}\n`);
  const local = text.replace('  controlPlaneEndpoint: { address: 192.0.2.100 }\n', '');
  return endpointLines(bind(specOf(scheme.startsWith('local-') ? local : text), undefined)).join('\n');
}

test('endpointLines: the address, with the port of the load balancer if there is one', () => {
  expect(linesOf('vip-on-masters')).toMatch(/^the API is at https:\/\/192\.0\.2\.100:6443\n/);
  expect(linesOf('{kind: vip-on-masters, proxy: haproxy}')).toMatch(/^the API is at https:\/\/192\.0\.2\.100:8443\n/);
});

test('endpointLines: reminds the user to update their own load balancer', () => {
  expect(linesOf('external')).toMatch(/your own load balancer\n.*update your load balancer/s);
});

test('endpointLines: the user’s own load balancer on every node', () => {
  const text = file.replace(/roles: \[master\] /g, 'roles: [master], adopted: true ');
  const endpoint = '{ domain: 127.0.0.1, address: 127.0.0.1 }';
  const own = text.replace('{ address: 192.0.2.100 }', endpoint).replace('spec:\n', 'spec:\n  scheme: external\n');
  expect(endpointLines(bind(specOf(own), undefined)).join('\n')).toMatch(
    /^on each node the API is at https:\/\/127\.0\.0\.1:6443, your own load balancer\nfrom outside it is at each control-plane node: /,
  );
});

test('endpointLines: local-care lists the control-plane nodes for clients outside', () => {
  expect(linesOf('local-care')).toMatch(
    /^on each node the API is at https:\/\/10\.103\.97\.2:6443\nfrom outside it is at each control-plane node: /,
  );
});

test('endpointLines: the contexts belong to kubectl, not to the status', () => {
  expect(linesOf('local-care')).toContain('context for kubectl takes one that answers');
});

test('endpointLines: local-proxy lists the control-plane nodes for clients outside', () => {
  expect(linesOf('local-proxy')).toMatch(
    /^on each node the API is at https:\/\/127\.0\.0\.1:6443\nfrom outside it is at each control-plane node: https:\/\/192\.0\.2\.11:6443, /,
  );
});
