/**
 * The one cluster of `npm test`: the commands of the README in their order, and between them the troubles that every cluster meets. Once it
 * is filled, no step may lose an acknowledged write, violate a disruption budget, or change what is not trivet's.
 */

import { expect, test } from 'vitest';
import { requireLab } from '../../src/lab/lab-file.ts';
import { healthyStatus } from './on-lab.ts';
import { addonLab } from './parts/addon-lab.ts';
import { backupSuite } from './parts/backup-suite.ts';
import { fill, harmingNothing, type Losses } from './parts/in-use.ts';
import { killInPhase } from './parts/kill-often.ts';
import { afterKilledUpSuite } from './parts/killed-up-suite.ts';
import { commands, newUser } from './parts/new-user.ts';
import { reinstall } from './parts/returning-host.ts';
import { bootOf } from './parts/routine-suite.ts';
import { underClients } from './parts/under-clients.ts';

const lab = 'readmetest';
const { type } = newUser(lab);
const { file, run, kubectl } = addonLab(lab);
const step = (what: string, work: () => Promise<void>, losses?: Losses) =>
  test(what, async () => void (await harmingNothing(lab, work, losses)));

/** The tests that come before a command. */
const before: Readonly<Record<string, () => void>> = {
  './trivet up': () =>
    test.for(['first-master', 'join-masters'])('up is killed in %s', (phase) => killInPhase(lab, ['up', '-f', file], phase, Math.random)),
  'kubectl get nodes': () => afterKilledUpSuite(lab),
  './trivet status': () => test('lab fill puts the cluster in use', async () => void (await fill(lab))),
  './trivet reset': () => {
    underClients(lab, () => {
      step('a control-plane node reboots', reboot);
      step('a dead control-plane node is replaced by an empty host', replace, { dead: ['m3'], reinstalled: ['m3'] });
    });
    // Without the clients: it destroys a majority of etcd's disks, which alone may have their last write.
    backupSuite(lab, step);
  },
};

test('the README covers creation, use and reset of a cluster', () => {
  expect(commands).toEqual(expect.arrayContaining([...Object.keys(before), './trivet doctor', './trivet drill run machine-power-off']));
});

for (const command of commands) {
  before[command]?.();
  // The drill cuts the power of a control-plane node of its choice.
  if (command.includes(' drill run ')) step(command, () => type(command), { dead: ['m1', 'm2', 'm3'] });
  else test(command, () => type(command));
}

async function reboot(): Promise<void> {
  await healthyStatus(file);
  const boot = await bootOf(lab, 'm2');
  expect(await run('reboot', 'm2')).toContain('rebooted m2');
  expect(await bootOf(lab, 'm2')).not.toBe(boot);
  await healthyStatus(file);
}

async function replace(): Promise<void> {
  const uid = () => kubectl("get node m3 -o 'jsonpath={.metadata.uid}'");
  const former = await uid();
  await reinstall(await requireLab(lab), 'm3');
  await run('replace', 'm3');
  expect((await healthyStatus(file)).etcd).toMatchObject({ voters: 3, healthy: 3 });
  expect(await uid()).not.toBe(former);
}
