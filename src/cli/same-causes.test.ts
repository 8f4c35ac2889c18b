import { expect, test } from 'vitest';
import { clusterFile, specOf } from '../../test/fake-host/rehearsal.ts';
import { sshFailure } from '../connection/ssh-failure.ts';
import { groupedFindings } from './same-causes.ts';

test('groupedFindings: one line for each cause; a cause of one host keeps its address', () => {
  const findings = specOf(clusterFile({ masters: 3, workers: 0 })).hosts.map(
    (host) => `${host.name}: ${sshFailure(host, host.name === 'm2' ? 'Connection refused' : 'No route to host', 'ssh').message}`,
  );
  expect(groupedFindings([...findings, 'other', 'other'])).toEqual([
    'm1, m3: cannot connect by SSH: no route to host',
    'm2: cannot connect to m2 (192.0.2.12, port 22, user root): connection refused',
    'other',
    'other',
  ]);
});
