import { expect, test } from 'vitest';
import { healthySurvey, testCluster } from '../healthy-survey.ts';
import { endpointDomain } from './endpoint-domain.ts';

function hostsFile(address: string, ours: boolean) {
  return { m1: { hostsFile: [{ address, names: ['api', 'apiserver.cluster.local'], ours }] } };
}

test('endpointDomain: no problem if the name is absent, maps to the right address, or was added by trivet', () => {
  expect(endpointDomain(healthySurvey())).toEqual([]);
  expect(endpointDomain(healthySurvey(hostsFile('192.0.2.100', false)))).toEqual([]);
  expect(endpointDomain(healthySurvey(hostsFile('192.0.2.11', true)))).toEqual([]);
});

test("endpointDomain: another address outside trivet's block is an error", () => {
  expect(endpointDomain(healthySurvey(hostsFile('192.0.2.11', false)))).toMatchObject([{ severity: 'error', host: 'm1' }]);
});

test('endpointDomain: an endpoint that has only a name may have any address there', () => {
  const cluster = { ...testCluster, endpoint: { ...testCluster.endpoint, address: testCluster.endpoint.domain } };
  expect(endpointDomain(healthySurvey(hostsFile('192.0.2.41', false), cluster))).toEqual([]);
});
