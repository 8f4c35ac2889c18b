/** Counts the ssh processes of many hosts. In place of ssh, a script runs each command on this computer. */

import { mkdtempSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { fakeHost } from '../../test/fake-host/fake-machine.ts';
import type { EventBody } from '../model/event.ts';
import { openConnections } from './open-connections.ts';

const hosts = process.env.TRIVET_THOROUGH === undefined ? 300 : 1000;

test(`openConnections: ${hosts} workers need a bounded number of ssh processes`, async () => {
  const directory = mkdtempSync(join(tmpdir(), 'trivet-ssh-'));
  writeFileSync(join(directory, 'ssh'), '#!/bin/sh\nfor last do :; done\neval "$last"\n', { mode: 0o755 });
  const events: EventBody[] = [];
  const environment = { PATH: `${directory}:/usr/bin:/bin`, SHELL: '/bin/sh' };
  const { connect, closeAll } = openConnections({ environment, emit: (event) => void events.push(event) });
  const workers = Array.from({ length: hosts }, (_, index) => fakeHost(`w${index}`, { roles: ['worker'] }));
  const echo = async (host: (typeof workers)[number]) => (await (await connect(host)).run(['printf', '%s', host.name])).stdout;
  const processes = () => process.getActiveResourcesInfo().filter((name) => name === 'ProcessWrap').length;
  const counts: number[] = [];
  const counted = (host: (typeof workers)[number]) => echo(host).finally(() => counts.push(processes()));
  try {
    expect(await Promise.all(workers.map(counted))).toEqual(workers.map(({ name }) => name));
    // Their connections were closed in the meantime.
    expect(await Promise.all(workers.slice(0, 5).map(counted))).toEqual(['w0', 'w1', 'w2', 'w3', 'w4']);
  } finally {
    await closeAll();
  }
  expect(Math.max(...counts)).toBeGreaterThan(100);
  expect(Math.max(...counts)).toBeLessThanOrEqual(272);
  expect(events).toEqual([]);
});

test('openConnections: works with OpenSSH 8.4, which lacks three options', async () => {
  const directory = mkdtempSync(join(tmpdir(), 'trivet-ssh-'));
  const refuse = 'echo "command-line: line 0: Bad configuration option: sessiontype" >&2; exit 255';
  const ssh = `#!/bin/sh\nfor last do case $last in SessionType=* | ForkAfter* | StdinNull=*) ${refuse} ;; esac; done\neval "$last"\n`;
  writeFileSync(join(directory, 'ssh'), ssh, { mode: 0o755 });
  const { connect, closeAll } = openConnections({ environment: { PATH: `${directory}:/usr/bin:/bin`, SHELL: '/bin/sh' } });
  try {
    expect(await (await connect(fakeHost('m1'))).run(['printf', 'here'])).toMatchObject({ stdout: 'here' });
  } finally {
    await closeAll();
  }
});
