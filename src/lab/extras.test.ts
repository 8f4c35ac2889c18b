import { expect, test } from 'vitest';
import { checkExtras, packagesOfExtras } from './extras.ts';

test('checkExtras returns each name once, in the order of the setup', () => {
  expect(checkExtras(['unattended-upgrades', 'docker', 'networkd', 'docker'])).toEqual(['networkd', 'docker', 'unattended-upgrades']);
});

test('checkExtras refuses an unknown name, and lists the known ones', () => {
  const remedy = expect.stringMatching(/network-manager.*--package nginx/);
  expect(() => checkExtras(['nginx'])).toThrow(expect.objectContaining({ code: 'USAGE', remedy }));
});

test('checkExtras refuses two firewalls', () => {
  expect(() => checkExtras(['firewalld', 'docker', 'ufw'])).toThrow('ufw and firewalld cannot run on the same host');
});

test('packagesOfExtras returns the names of Debian', () => {
  expect(packagesOfExtras(['networkd', 'docker', 'resolved'])).toEqual(['docker.io', 'docker-cli', 'systemd-resolved']);
});
