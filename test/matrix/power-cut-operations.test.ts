/** A control-plane node loses power while trivet changes it, and boots with what was half done. About ten minutes. */

import { readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { parseDocument } from 'yaml';
import { labDirectories } from '../../src/lab/lab-directories.ts';
import { powerOff, powerOn } from '../../src/lab/power.ts';
import { emit, expectNothingToChange, healthyStatus, onHost, trivet, trivetOk, until, vipHolder } from '../lab/on-lab.ts';
import { bootRemoved } from '../lab/parts/returning-host.ts';
import { storyLab } from '../lab/parts/story-lab.ts';

const name = 'powercut';
const file = join(labDirectories(name).directory, 'three-masters.yaml');
const manifest = '/etc/kubernetes/manifests/etcd.yaml';

storyLab(name, file, { masters: 4, workers: 0 });

/** Runs trivet, and cuts the power of the host as soon as the shell condition holds there. */
async function cutDuring(args: readonly string[], machine: string, condition: string): Promise<void> {
  const running = trivet([...args, '-f', file, '-y']);
  let ended: string | undefined;
  void running.then(({ stderr }) => {
    ended = stderr;
  });
  await until(`${condition} on ${machine}`, 180, async () => ended !== undefined || (await onHost(name, machine, condition)).code === 0);
  expect(ended).toBeUndefined();
  await powerOff({ lab: name, machine, emit });
  expect((await running).code).toBe(1);
}

test('it boots with an argument that etcd does not know: up with the former file repairs it', async () => {
  const former = await readFile(file, 'utf8');
  const document = parseDocument(former);
  const path = ['spec', 'kubernetes', 'kubeadm', 'clusterConfiguration', 'etcd', 'local', 'extraArgs'];
  document.setIn(path, document.createNode([{ name: 'no-such-flag', value: '1' }]));
  await writeFile(file, String(document));
  await cutDuring(['up'], 'm1', `grep -q no-such-flag ${manifest}`);
  await powerOn({ lab: name, machine: 'm1', emit });
  await writeFile(file, former);
  await trivetOk('up', '-f', file, '-y');
  expect((await healthyStatus(file)).etcd).toMatchObject({ voters: 3, healthy: 3 });
  await expectNothingToChange(file);
});

test('it dies while it joins, and is removed: it fences itself when it boots, and joins again', async () => {
  const joins = ['join', '--master', 'm4=192.0.2.14'];
  await cutDuring(joins, 'm4', `test -e ${manifest}`);
  await trivetOk('remove', 'm4', '-f', file, '-y');
  await expectNothingToChange(file);
  await bootRemoved(name, 'm4');
  expect(await vipHolder(name, ['m1', 'm2', 'm3', 'm4'])).not.toBe('m4');
  await trivetOk(...joins, '-f', file, '-y');
  expect((await healthyStatus(file)).etcd).toMatchObject({ voters: 4, healthy: 4 });
  await expectNothingToChange(file);
});
