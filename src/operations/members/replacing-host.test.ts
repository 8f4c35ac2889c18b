import { expect, test } from 'vitest';
import { clusterFile, specOf } from '../../../test/fake-host/rehearsal.ts';
import { refuseWithoutLine, replacingHost } from './replacing-host.ts';

const file = clusterFile({ masters: 3, workers: 1 });
const { hosts } = specOf(file);

test('replacingHost: a host without a line inherits what the former one had', () => {
  const { host, address } = replacingHost(hosts, 'm1', 'm4=192.0.2.14');
  expect(host).toMatchObject({ name: 'm4', address: '192.0.2.14', internalAddress: '192.0.2.14', roles: ['master'] });
  expect(address).toEqual({ name: 'm4', address: '192.0.2.14' });
  expect(replacingHost(hosts, 'm1', undefined)).toMatchObject({ host: { name: 'm1' }, address: undefined });
  expect(() => replacingHost(hosts, 'm1', 'm4')).toThrow('m4 is not a host');
  const missing = () => replacingHost(hosts, 'm9', 'm4=192.0.2.14');
  expect(missing).toThrow(expect.objectContaining({ remedy: expect.stringContaining('its hosts are m1') }));
});

test('replacingHost: refuses to take the address for SSH as the one between the hosts, and names the line', () => {
  const two = specOf(file.replace('address: 192.0.2.11,', 'address: 198.51.100.11, internalAddress: 192.0.2.11,')).hosts;
  const refused = (by: string) => () => replacingHost(two, 'm1', by);
  expect(refused('m4=198.51.100.14')).toThrow(
    expect.objectContaining({
      code: 'USAGE',
      remedy: expect.stringContaining(
        '- { name: m4, address: 198.51.100.14, internalAddress: ADDRESS, roles: [master] }; then trivet replace m1 m4',
      ),
    }),
  );
  expect(replacingHost(two, 'm2', 'm4=192.0.2.14').host.internalAddress).toBe('192.0.2.14');
});

test('refuseWithoutLine: names the line or the flag that is missing', () => {
  const [m1] = hosts;
  if (m1 === undefined) throw new Error('no host');
  const refused = (path: string | undefined) => () => refuseWithoutLine(m1, { name: 'm4', address: '192.0.2.14' }, path);
  expect(refused('cluster.yaml')).toThrow(
    expect.objectContaining({
      remedy: expect.stringContaining('- { name: m4, address: 192.0.2.14, roles: [master] }; then trivet replace m1 m4'),
    }),
  );
  expect(refused(undefined)).toThrow(expect.objectContaining({ remedy: expect.stringContaining('add m4=192.0.2.14 to --master') }));
});

test('replacingHost: refuses the name or the address of a third host', () => {
  expect(() => replacingHost(hosts, 'm3', 'm4=192.0.2.12')).toThrow('192.0.2.12 is the address of m2');
  expect(() => replacingHost(hosts, 'm3', 'm2=192.0.2.14')).toThrow('m2 is the name of 192.0.2.12');
  expect(() => replacingHost(hosts, 'm3', 'w1')).toThrow('w1 (worker) cannot take the place of m3 (master)');
  expect(replacingHost(hosts, 'm3', 'm4=192.0.2.13').address).toEqual({ name: 'm4', address: '192.0.2.13' });
});

test('replacingHost: names the host that an address belongs to', () => {
  expect(() => replacingHost(hosts, '192.0.2.13', 'm4=192.0.2.14')).toThrow(
    expect.objectContaining({ remedy: 'run it again with m3 instead of 192.0.2.13' }),
  );
});
