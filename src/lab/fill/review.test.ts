import { expect, test } from 'vitest';
import { hostScript } from '../../local/host-script.ts';
import { runLocal } from '../../local/run-local.ts';

test.each([
  [{}, true],
  [{ 'example.com/forbidden': 'true' }, false],
])('review.sh answers a request with the labels %j', async (labels, allowed) => {
  const body = JSON.stringify({ kind: 'AdmissionReview', request: { uid: 'first', object: { metadata: { uid: 'second', labels } } } });
  const stdin = `POST / HTTP/1.1\r\nHost: webhook\r\nContent-Length: ${body.length}\r\n\r\n${body}`;
  const [head, answer = ''] = (await runLocal(['sh', '-c', hostScript('lab/fill/review.sh')], { stdin })).stdout.split('\r\n\r\n');
  expect(head).toContain(`Content-Length: ${answer.length}\r\n`);
  expect(JSON.parse(answer).response).toMatchObject({ uid: 'first', allowed });
});
