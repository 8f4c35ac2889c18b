/** The changing commands that work alike with one control-plane node or three, once each, on a cluster in use whose only worker is w1. */

import { readFile, writeFile } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { expect } from 'vitest';
import { requireHost, requireLab } from '../../../src/lab/lab-file.ts';
import { healthyStatus, outputOf, trivetOk } from '../on-lab.ts';
import { addonLab, jobsOf } from './addon-lab.ts';
import { archivedNow, archiveOnWorker } from './past-suite.ts';

export function anySizeSuite(name: string, step: (what: string, work: () => Promise<void>) => void): void {
  const { file, run, kubectl, bundle, expectTargets } = addonLab(name);
  const get = (what: string, path: string) => kubectl(`get ${what} -o 'jsonpath=${path}'`);

  // test/matrix/time-machine.test.ts has the long version.
  step('past restore brings a deleted Secret back from an archive on an SFTP server', async () => {
    const before = await readFile(file);
    await trivetOk('backup', 'key', join(dirname(file), 'backup.key'));
    await archiveOnWorker(name);
    await kubectl('create secret generic missed --from-literal=word=kept');
    await run('up');
    const at = await archivedNow(file);
    await kubectl('delete secret missed');
    await run('past', 'restore', '-n', 'default', 'secret/missed', '--at', at);
    expect(await get('secret missed', '{.data.word}')).toBe(btoa('kept'));
    await writeFile(file, before);
    await run('up');
  });

  step('replace cleans a working node, which joins again', async () => {
    const before = await get('node w1', '{.metadata.uid}');
    await run('replace', 'w1');
    await healthyStatus(file);
    expect(await get('node w1', '{.metadata.uid}')).not.toBe(before);
  });

  step('renumber gives a node another address', async () => {
    const address = requireHost(await requireLab(name), 'w1').address.replace(/\d+$/, '121');
    await outputOf(name, 'w1', `ip address replace ${address}/24 dev eth0`);
    await run('renumber', 'w1', address);
    await healthyStatus(file);
    expect(await get('node w1', '{.status.addresses[?(@.type=="InternalIP")].address}')).toBe(address);
  });

  // test/matrix/addons.test.ts has charts, and the add-ons that must be compiled.
  step('addon add monitoring scrapes every host, and addon remove takes it away', async () => {
    const { machines } = await requireLab(name);
    const { length } = machines;
    await bundle('--addon', 'monitoring');
    await run('addon', 'add', 'monitoring');
    await expectTargets('w1', jobsOf(length - 1, length));
    await run('addon', 'remove', 'monitoring');
    for (const machine of machines)
      expect(await outputOf(name, machine.name, "systemctl list-units --failed --no-legend 'trivet-*'")).toBe('');
    expect(await outputOf(name, 'w1', 'ls /var/lib/trivet-monitoring')).toContain('prometheus');
    expect(await get('daemonsets -n trivet-monitoring', '{.items[*].metadata.name}')).toBe('');
  });
}
