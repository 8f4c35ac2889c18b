import { expect, test } from 'vitest';
import { healthySurvey, settled, testCluster } from '../healthy-survey.ts';
import { addressRanges } from './address-ranges.ts';

const network = (interfaceName: string, subnet: string) => ({
  interfaces: [interfaceName],
  addresses: [subnet.replace(/0$/, '7')],
  subnets: [{ interface: interfaceName, network: subnet, prefixLength: 24 }],
  macs: new Map(),
});

test('addressRanges: no problem on other networks, nor with the bridge of a container engine', () => {
  expect(addressRanges(healthySurvey({ m1: { network: network('docker0', '10.100.1.0') } }))).toEqual([]);
});

test('addressRanges: no problem with a route to Services, which trivet adds where there is no default route', () => {
  expect(addressRanges(healthySurvey({ m1: { network: { ...network('eth0', '10.96.0.0'), addresses: ['192.0.2.11'] } } }))).toEqual([]);
});

test('addressRanges: a name server in the range of Services is an error, and the remedy is a range that nobody uses', () => {
  const settings = { ...settled, nameServers: ['10.100.0.53'], gateways: ['10.96.0.1'] };
  expect(addressRanges(healthySurvey({ m1: { settings } }))).toMatchObject([
    {
      host: 'm1',
      message: expect.stringMatching(/^its name server \(10.100.0.53\) is in the range of Services, 10.96.0.0\/12/),
      remedy: expect.stringContaining('{serviceSubnet: 10.112.0.0/16}'),
    },
    { host: 'm1', message: expect.stringMatching(/^its gateway/) },
  ]);
});

test('addressRanges: a second network in the range of pods, as a new host brings it to a running cluster', () => {
  const traces = {
    hasReceipt: true,
    clusterName: testCluster.name,
    kubernetes: [],
    cni: [],
    caSha256: undefined,
    kubeletServer: undefined,
  };
  expect(addressRanges(healthySurvey({ m1: { traces }, w1: { network: network('eth1', '10.244.3.0') } }))).toMatchObject([
    {
      host: 'w1',
      message: expect.stringContaining('the network of eth1 (10.244.3.0/24)'),
      remedy: expect.stringMatching(/^give w1 another/),
    },
  ]);
});

test('addressRanges: a route into a range is a warning, unless it is wider, or left from a pod network', () => {
  const routed = (subnet: string, prefixLength: number, via: string) =>
    addressRanges(healthySurvey({ m1: { settings: { ...settled, routes: [{ network: subnet, prefixLength, via, interface: 'eth0' }] } } }));
  expect(routed('10.100.0.0', 16, '192.0.2.2')).toMatchObject([
    { severity: 'warning', message: expect.stringMatching(/^the network behind its gateway 192.0.2.2 \(10.100.0.0\/16\) is in the range/) },
  ]);
  expect(routed('10.0.0.0', 8, '192.0.2.2')).toEqual([]);
  expect(routed('10.244.1.0', 24, '192.0.2.12')).toEqual([]);
});
