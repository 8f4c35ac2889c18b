/** The examples of the help, and trivet care's other ways to run, on the cluster of the README. */

import { expect, test } from 'vitest';
import { until } from '../lab/on-lab.ts';
import { foundByDiscovery } from '../lab/parts/care-discovery.ts';
import { careAsStaticPod } from '../lab/parts/care-static-pod.ts';
import { commands, newUser } from '../lab/parts/new-user.ts';
import { expectOldNftToRead } from '../lab/parts/old-nft.ts';
import { onReadmeCluster } from '../parts/help-examples.ts';

const lab = 'helptest';
const { shell, type } = newUser(lab);

/** What an example takes for granted. */
const preparations: readonly (readonly [RegExp, string])[] = [
  [/ adopt /, 'cd "$(mktemp -d -p .)"'],
  [/production\.yaml/, 'cp cluster.yaml production.yaml'],
  [/backup\.tar/, 'cp "$(ls state/trivet/backups/*/* | tail -n 1)" backup.tar.gz'],
];

function testExample(example: string): void {
  const prepare = preparations.flatMap(([pattern, command]) => (pattern.test(example) ? [command] : []));
  // Apart from the backups of earlier runs.
  const script = ['export XDG_STATE_HOME="$HOME/state"', ...prepare, example === 'trivet certs renew' ? `${example} -y` : example];
  const run = async () => {
    const { code, stdout, stderr } = await shell(script.join(' && '));
    // As the real restore would be: the cluster works, and has changed since its backup.
    if (example === 'trivet restore --dry-run' && code !== 0) expect(stderr).toMatch(/RESTORE_REFUSED.*would lose/);
    else expect(code, `${stdout}\n${stderr}`).toBe(0);
    return true;
  };
  test(`--help: ${example}`, async () => {
    // The cluster may be ill for a moment: what only reads waits for it, and what changes something runs once.
    if (!/ (up|renew|now|verify)\b(?!.*--dry-run)/.test(example)) return void (await until(example, 30, run, 5000));
    await type('./trivet status');
    await run();
  });
}

test.for(commands.slice(0, commands.indexOf('./trivet up') + 1))('%s', type);

for (const example of onReadmeCluster) testExample(example);

test('the nft of Debian 11 and 12 reads the rules of trivet care', () => expectOldNftToRead(lab, ['w1']));

test('trivet care discovers apiservers that are not in its configuration', async () => {
  const { backends } = await foundByDiscovery(lab);
  const found = backends.map(({ address, source }) => `${address} ${source}`).toSorted();
  expect(found).toEqual(['192.0.2.11:6443 static', '192.0.2.12:6443 discovered', '192.0.2.13:6443 discovered']);
});

test('trivet care works as a static pod', async () => {
  const all = ['UP', 'UP', 'UP'];
  const found = { inPods: true, atStart: all, isolated: ['UP', 'DOWN', 'UP'], recovered: all, restarted: true };
  expect(await careAsStaticPod(lab)).toEqual(found);
});
