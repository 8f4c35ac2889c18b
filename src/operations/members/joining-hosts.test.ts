import { expect, test } from 'vitest';
import { clusterFile, specOf } from '../../../test/fake-host/rehearsal.ts';
import { withNewHosts } from '../../spec/edit-hosts.ts';
import { joiningHosts } from './joining-hosts.ts';

const file = clusterFile({ masters: 3, workers: 1 });
const spec = specOf(file);

test('joiningHosts: gives new hosts the next free names, and keeps their SSH ports', () => {
  const added = joiningHosts(spec, { master: ['192.0.2.14'], node: ['192.0.2.22-23,db=192.0.2.30:2222'] });
  expect(added.map(({ name, address }) => `${name} ${address}`)).toEqual([
    'm4 192.0.2.14',
    'w2 192.0.2.22',
    'w3 192.0.2.23',
    'db 192.0.2.30',
  ]);
  const larger = specOf(withNewHosts(file, added.slice(1)) ?? '');
  expect(larger.hosts.map(({ ssh }) => ssh.port)).toEqual([22, 22, 22, 22, 22, 22, 2222]);
});

test('joiningHosts: USER@ADDRESS sets the user of that host', () => {
  const larger = specOf(withNewHosts(file, joiningHosts(spec, { node: ['debian@192.0.2.22,me@corp@192.0.2.23:2222'] })) ?? '');
  expect(larger.hosts.slice(-3).map(({ ssh }) => `${ssh.user}:${ssh.port}`)).toEqual(['root:22', 'debian:22', 'me@corp:2222']);
});

test('joiningHosts: an interrupted run has added them already', () => {
  expect(joiningHosts(spec, { node: ['192.0.2.21', '192.0.2.22'] }).map(({ name }) => name)).toEqual(['w2']);
  expect(joiningHosts(spec, { master: ['m3=192.0.2.13'] })).toEqual([]);
});

test('joiningHosts: refuses the address of another host, which would join nothing and report success', () => {
  const refused = (given: Parameters<typeof joiningHosts>[1]) => () => joiningHosts(spec, given);
  expect(refused({ master: ['m4=192.0.2.12'] })).toThrow('192.0.2.12 is the address of m2 (roles: master)');
  expect(refused({ master: ['192.0.2.21'] })).toThrow('192.0.2.21 is the address of w1 (roles: worker)');
  expect(refused({})).toThrow('no host is given');
});

test('joiningHosts: refuses a name that is taken, and names the commands that keep it', () => {
  expect(() => joiningHosts(spec, { node: ['m1=192.0.2.22'] })).toThrow(
    expect.objectContaining({
      message: 'm1 is the name of 192.0.2.11 in the cluster file',
      remedy: expect.stringContaining('trivet replace m1 192.0.2.22'),
    }),
  );
  expect(() => joiningHosts(spec, { node: ['db=192.0.2.22', 'db=192.0.2.23'] })).toThrow('two new hosts have the name db');
});

test('joiningHosts: a host with state: absent keeps its name and address', () => {
  const absent = { hosts: spec.hosts.slice(3).map((host) => ({ host, index: 3 })), addons: [], access: [] };
  const joining = (text: string) => joiningHosts({ hosts: spec.hosts.slice(0, 3), absent }, { node: [text] });
  expect(joining('192.0.2.22')).toMatchObject([{ name: 'w2' }]);
  for (const text of ['192.0.2.21', 'w1=192.0.2.22']) expect(() => joining(text)).toThrow('w1 (192.0.2.21) has state: absent');
});
