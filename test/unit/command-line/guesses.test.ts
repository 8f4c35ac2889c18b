/** Commands and flags that people know from other tools do the right thing, or name it. */

import { afterAll, beforeAll, expect, test } from 'vitest';
import { everyVariant } from '../../parts/every-point.ts';
import { type TrivetRunner, trivetRunner } from './run-trivet.ts';

let trivet: TrivetRunner;
beforeAll(async () => {
  trivet = await trivetRunner();
});
afterAll(() => trivet.remove());

/** Runs them without a cluster file: a command that needs one says so. */
const runs = 'CLUSTER_FILE_MISSING';

const words = [
  ['create', runs],
  ['apply', runs],
  ['install', runs],
  ['deploy', runs],
  ['run', 'trivet up'],
  ['add', runs],
  ['join', runs],
  ['health', runs],
  ['nodes', runs],
  ['ps', runs],
  ['check', runs],
  ['doctor', runs],
  ['lint', runs],
  ['validate', runs],
  ['diff', runs],
  ['restore', runs],
  ['certs', runs],
  ['upgrade', runs],
  ['backup', 'trivet backup now'],
  ['config', 'trivet kubeconfig'],
  ['version', /^\d+\.\d+\.\d+\n$/],
  ['support', /The archive is made without the cluster[\s\S]*|trivet-support-\d+T\d+Z\.tar\.gz/],
  ['update', 'trivet up'],
  ['ui', 'trivet dashboard'],
  ['install monitoring', 'trivet addon add monitoring'],
  ['addon enable', 'trivet addon add'],
  ['addon upgrade', 'trivet up'],
  ['addon available', 'trivet addon list'],
  ['addon add ./shop.yaml', '--manifest ./shop.yaml'],
  ['addon add shop --repo https://example.org', '--version'],
  ['helm install', '--chart'],
  ['backup delete', 'spec.backup.keep'],
  ['backup download', 'backup now --to'],
  ['history', 'trivet past log'],
  ['undo', 'trivet past restore'],
  ['node list', 'trivet status'],
  ['node add', 'trivet join'],
  ['scp', 'spec.files'],
  ['ping', 'trivet status'],
  ['images', 'crictl images'],
  ['alerts', 'trivet dashboard'],
  ['reboot --all', 'leave it out'],
  ['status --all', /leave it out(?!.*reset)/],
  ['remove --all', 'name the hosts'],
  ['uninstall monitoring', 'trivet addon remove NAME'],
  ['ingress', 'trivet addon add ingress'],
  ['demo', 'trivet lab up'],
  ['explain', 'trivet explain spec.scheme'],
  ['completion', 'trivet completion bash'],
  // These delete a cluster or a host elsewhere. They are explained, never run.
  ['delete', 'trivet reset deletes the whole cluster'],
  ['destroy', 'trivet reset deletes the whole cluster'],
  ['uninstall', 'trivet reset deletes the whole cluster'],
] as const;

test.concurrent.each(everyVariant(words))('trivet %s', async (word, answer) => {
  const { stdout, stderr } = await trivet.run(word.split(' '));
  expect(`${stdout}${stderr}`).toMatch(answer);
});

const flagsOfUp = [
  ['-c none.yaml', 'none.yaml does not exist'],
  ['--config none.yaml', 'none.yaml does not exist'],
  ['-i key -u root', runs],
  ['--ssh-key key --debug', runs],
  ['--workers 192.0.2.21', '--master: missing'],
  ['--kubernetes-version v1.34.4', runs],
  ['--json', '"code": "CLUSTER_FILE_MISSING"'],
  ['-p secret', '--passwd-file'],
  ['-q', '2>/dev/null'],
  ['--force', 'checks cannot be skipped'],
  ['--podcidr 10.0.0.0/16', 'spec.network.podSubnet'],
  ['--timeout 5', 'Ctrl-C'],
] as const;

test.concurrent.each(everyVariant(flagsOfUp))('trivet up %s', async (flags, answer) => {
  const { stdout, stderr } = await trivet.run(['up', ...flags.split(' ')]);
  expect(`${stdout}${stderr}`).toMatch(answer);
});
