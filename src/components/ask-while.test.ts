/** Runs the functions with the real curl, and a server that changes its answer. */

import { execFile } from 'node:child_process';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { promisify } from 'node:util';
import { expect, test } from 'vitest';
import { shellProgram } from './shell-program.ts';

const functions = shellProgram('components/ask-while.sh', {});

test('ask_while asks on one connection until an answer is not as expected', async () => {
  let [requests, connections] = [0, 0];
  const server = createServer((_, response) => {
    // curl may send one more before the signal reaches it. One that is not ended would time out here, and connect again.
    if (requests === 40) return;
    requests += 1;
    response.writeHead(requests === 40 ? 500 : 200).end();
  });
  server.on('connection', () => (connections += 1));
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
  const { port } = server.address() as AddressInfo;
  const program = `${functions}
good() { [ "$2" = 200 ] || { echo "$*"; return 1; }; }
export no_proxy='*'
can_ask_while || exit 9
ask_while good 200/s "$(request here 1 http://127.0.0.1:${port}/)"`;
  const { stdout, stderr } = await promisify(execFile)('sh', ['-c', program]);
  server.closeAllConnections();
  server.close();
  expect({ stdout, stderr, requests, connections }).toEqual({ stdout: 'here 500\n', stderr: '', requests: 40, connections: 1 });
});

test('ask_while reports that curl has ended', async () => {
  const program = `${functions}
good() { echo "answers: $#"; return 1; }
ask_while good 1/s 'next
--no-such-option'`;
  expect((await promisify(execFile)('sh', ['-c', program])).stdout).toMatch(/^answers: /);
});
