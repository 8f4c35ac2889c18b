import { expect, test } from 'vitest';
import { bind, clusterFile, specOf } from '../../../test/fake-host/rehearsal.ts';
import type { Connect } from '../../model/connection.ts';
import { Failure } from '../../model/failure.ts';
import { freeEndpointName } from './free-endpoint-name.ts';

const own = bind(specOf(clusterFile({ masters: 1, workers: 2 })), undefined);
const cluster = { ...own, endpoint: { ...own.endpoint, domain: 'cluster-endpoint' } };

/** `lines`: in /etc/hosts of w1. w2 is off. */
function nameFor(lines: string) {
  const connect: Connect = async (host) => {
    if (host.name === 'w2') throw new Failure('CONNECTION_TIMEOUT', 'no route to host', { host: host.name });
    const run = async () => ({ code: 0, stdout: host.name === 'w1' ? lines : '127.0.0.1 localhost\n', stderr: '' });
    const unused = async () => expect.unreachable('nothing changes on the hosts');
    return { host, run, write: unused, read: unused, upload: unused, download: unused, hold: unused, close: async () => undefined };
  };
  return freeEndpointName({ cluster, connect, signal: new AbortController().signal });
}

test('freeEndpointName: another one only where the user leads the present name elsewhere (guide A, sealos)', async () => {
  expect(await nameFor('192.0.2.21 w1\n# BEGIN trivet cluster\n192.0.2.1 cluster-endpoint\n# END trivet cluster\n')).toBeUndefined();
  expect(await nameFor('192.168.182.220 cluster-endpoint\n')).toBe('apiserver.cluster.local');
  expect(await nameFor('192.168.182.220 cluster-endpoint\n10.103.97.2 apiserver.cluster.local\n')).toBe('apiserver.trivet.local');
});
