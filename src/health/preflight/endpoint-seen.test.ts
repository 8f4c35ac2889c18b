/** Runs the shell programs that probe the endpoint, and parses their output. */

import { execFile } from 'node:child_process';
import { createServer } from 'node:net';
import { describe, expect, test } from 'vitest';
import { runProgram } from '../../../test/fake-host/run-program.ts';
import type { RunResult } from '../../model/connection.ts';
import { endpointSeen } from './endpoint-seen.ts';

const digest = 'a'.repeat(64);
const parse = (stdout: string) => endpointSeen({ address: '192.0.2.100', port: 6443, tries: 4 }).parse({ code: 0, stdout, stderr: '' });

describe('endpointSeen', () => {
  test('counts certificates and failed attempts', () => {
    const stdout = `\n==section reach\nopen\n\n==section certificates\n${digest}  -\n${digest}  -\nnone\n${'b'.repeat(64)}  -\n`;
    expect(parse(stdout)).toEqual({
      outcome: 'open',
      tries: 4,
      certificates: new Map([
        [digest, 2],
        ['b'.repeat(64), 1],
      ]),
    });
  });

  test('without curl, only whether the port is open', () => {
    expect(parse('\n==section reach\nrefused\n\n==section certificates\n\n')).toEqual({
      outcome: 'refused',
      tries: 0,
      certificates: new Map(),
    });
  });

  test('a name that the resolver does not know is not silence', () => {
    const [, , script = '', , ...args] = endpointSeen({ address: 'api.example.org', port: 6443, tries: 1 }).argv;
    const { stdout } = runProgram(script, args, { timeout: "echo 'bash: line 1: api.example.org: Name or service not known' >&2; exit 1" });
    expect(parse(stdout).outcome).toBe('unresolved');
  });

  test('no output means silent', () => {
    expect(parse('').outcome).toBe('silent');
  });

  test('in a real shell: a closed port refuses; one that drops its clients is open without a certificate', async () => {
    const server = createServer((socket) => socket.destroy());
    await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
    const address = server.address();
    const port = typeof address === 'object' && address !== null ? address.port : 0;
    const open = await run(port);
    await new Promise((resolve) => server.close(resolve));
    const closed = await run(port);
    expect(open).toMatchObject({ outcome: 'open', certificates: new Map() });
    expect(closed).toEqual({ outcome: 'refused', tries: 0, certificates: new Map() });
  });
});

async function run(port: number) {
  const fact = endpointSeen({ address: '127.0.0.1', port, tries: 2 });
  const [program = '', ...args] = fact.argv;
  const result = await new Promise<RunResult>((resolve) => {
    execFile(program, args, (error, stdout, stderr) => resolve({ code: error === null ? 0 : 1, stdout, stderr }));
  });
  return fact.parse(result);
}
