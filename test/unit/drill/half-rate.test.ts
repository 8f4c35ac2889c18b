import { expect, test } from 'vitest';
import { type PlacesInput, placesOf } from '../../../src/drill/run/places.ts';
import { Secret } from '../../../src/model/secret.ts';
import { bind, clusterFile, specOf } from '../../fake-host/rehearsal.ts';

test.each([
  [undefined, 50],
  [true, 100],
])('with halfRate %s, every client connects each %i ms, and the recording says so', (halfRate, everyMs) => {
  const { outside, machines, planned } = placesOf({
    cluster: bind(specOf(clusterFile({ masters: 3, workers: 1 })), undefined),
    plan: { drill: { group: 'process', act: { kind: 'fault' } }, victims: [] },
    access: { servers: [], ca: '' },
    tokens: { outside: new Secret('outside-token'), onHosts: new Secret('hosts-token') },
    halfRate,
  } as unknown as PlacesInput);
  const paces = [outside, ...machines.map(({ probes }) => probes), ...planned.filter(({ probe }) => probe === 'new connections')];
  expect(paces.map((pace) => pace?.everyMs)).toEqual(Array(10).fill(everyMs));
});
