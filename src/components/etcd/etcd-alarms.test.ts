import { expect, test } from 'vitest';
import { testCluster } from '../../health/preflight/healthy-survey.ts';
import { alarmProblems, defaultQuota } from './etcd-alarms.ts';
import { parseMembers } from './etcd-members.ts';

/** The remedy for NOSPACE if only these of the members 1, 2 and 3 answer. */
function remedy(answering: readonly number[], dbSize: number) {
  const url = (id: number) => `https://192.0.2.1${id}:2379`;
  const members = [1, 2, 3].map((ID) => ({ ID, name: `m${ID}`, clientURLs: [url(ID)] }));
  const errors = ['memberID:1 alarm:NOSPACE'];
  const states = answering.map((id) => ({ Endpoint: url(id), Status: { header: { member_id: id }, leader: 1, dbSize, errors } }));
  return alarmProblems(testCluster, parseMembers(`${JSON.stringify({ members })}\n\n${JSON.stringify(states)}\n`))[0]?.remedy;
}

test('alarmProblems: a higher quota needs every member, and is not needed once there is room', () => {
  expect(remedy([1, 2, 3], defaultQuota)).toMatch(/^set spec\.etcd\.quota to 3Gi/);
  expect(remedy([1, 2], defaultQuota)).toMatch(/^bring m3 back, set spec\.etcd\.quota to 3Gi/);
  expect(remedy([1, 2], 4096)).toMatch(/^there is room again/);
});
