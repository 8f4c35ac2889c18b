import { expect, test } from 'vitest';
import { bind, clusterFile, specOf } from '../../../test/fake-host/rehearsal.ts';
import { runProgram } from '../../../test/fake-host/run-program.ts';
import { releaseVip } from './release-vip.ts';

const cluster = bind(specOf(clusterFile({ masters: 3, workers: 0 })), undefined);
const [step] = await releaseVip.plan(Object({ cluster, host: cluster.hosts[0] }));
const { argv, check } = Object(step).action;
const run = ([, , script = '', , ...args]: readonly string[], fakes: Record<string, string>) =>
  runProgram(script, args, { ip: '', nft: '[ "$1" != -f ] || cat', sleep: '', systemctl: '', ...fakes });
const [stop, admit] = ['systemctl stop keepalived.service', 'nft delete table ip trivet-hand-over'];

test.each([0, 1])('the holder lets no request begin just before the address moves, and admits them again after exit code %i', (code) => {
  const { status, calls, stdout } = run(argv, { ip: 'echo eth0', systemctl: `exit ${code}` });
  expect(stdout).toContain(`elements = { ${cluster.endpoint.address} timeout 4s }`);
  expect(calls.slice(-4)).toEqual(['nft -f -', 'sleep 0.7', stop, admit]);
  expect(status).toBe(code);
});

test('another host only stops keepalived', () => {
  expect(run(argv, {})).toMatchObject({ status: 0, calls: [expect.stringMatching(/^ip /), stop, admit] });
});

test('a run that was cut off before it deleted its table is repeated', () => {
  const statuses = ['exit 0', 'exit 1'].map((nft) => run(check, { systemctl: 'exit 3', nft }).status);
  expect(statuses).toEqual([1, 0]);
});
