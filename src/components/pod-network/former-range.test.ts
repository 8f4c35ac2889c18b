import { mkdtempSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { runSync } from '../../../test/fake-host/lasting-shell.ts';
import { examinedCluster } from '../../health/doctor/examined.ts';
import { formerRangeSteps, podAddresses } from './former-range.ts';

const host = examinedCluster.hosts[0] ?? expect.fail();
const range = '10.244.3.0/24';
const steps = (configured: string | undefined, listing: string, own = range) =>
  formerRangeSteps(host, own, configured, podAddresses.parse({ code: 0, stderr: '', stdout: `${listing}\nlast_reserved_ip.0\nlock\n` }));

test('formerRangeSteps: only if the range changes, or a run was interrupted after that', () => {
  expect([steps('10.244.6.0/24', ''), steps(range, '10.244.3.2\n10.244.6.8')].map(({ length }) => length)).toEqual([1, 1]);
  expect([steps(range, '10.244.3.2'), steps(undefined, '10.244.6.8'), steps(range, '10.244.3.2', 'known later')]).toEqual([[], [], []]);
});

test('former-range.sh stops only the pods outside the range, and keeps their records while the runtime fails', () => {
  const [records, bin] = [mkdtempSync(join(tmpdir(), 'records-')), mkdtempSync(join(tmpdir(), 'bin-'))];
  const pods = { '10.244.3.2': 'inside', '10.244.30.2': 'outside', '10.244.2.255': 'lost', 'last_reserved_ip.0': '' };
  for (const [name, pod] of Object.entries(pods)) writeFileSync(join(records, name), `${pod}\r\neth0`);
  const crictl = (body: string) => writeFileSync(join(bin, 'crictl'), `#!/bin/sh\nshift 2\n${body}`, { mode: 0o755 });
  const action = steps('10.244.30.0/24', '')[0]?.action;
  if (action?.kind !== 'command') expect.fail();
  const program = `PATH=${bin}:$PATH\n${action.argv[2]?.replace('/var/lib/cni/networks/trivet', records)}`;
  const run = (verb: string) => runSync('sh', ['-c', program, 'trivet', verb]).status;

  crictl('exit 1');
  expect([run('check'), run('stop'), readdirSync(records).length]).toEqual([1, 1, 4]);
  crictl(`if [ "$1" = stopp ]; then echo "$2" >> ${bin}/stopped; elif [ "$4" != lost ]; then echo "$4"; fi`);
  expect([run('stop'), run('check')]).toEqual([0, 0]);
  expect(readFileSync(join(bin, 'stopped'), 'utf8')).toBe('outside\n');
  expect(readdirSync(records).sort()).toEqual(['10.244.3.2', 'last_reserved_ip.0']);
});
