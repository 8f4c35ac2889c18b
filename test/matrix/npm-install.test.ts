/** Each way to install trivet with npm gives a command that creates a cluster outside the checkout. The last commit is what is installed. */

import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, expect, test } from 'vitest';
import { labDirectories } from '../../src/lab/lab-directories.ts';
import { packageRoot } from '../../src/local/package-root.ts';
import { runLocal } from '../../src/local/run-local.ts';
import { testBundle } from '../lab/on-lab.ts';
import { endLabAfterAll } from '../lab/parts/end-lab.ts';

const name = 'npmtest';
const file = labDirectories(name).clusterFile;
const scratch = mkdtempSync(join(tmpdir(), 'trivet-npm-'));

endLabAfterAll(name, file);
afterAll(() => rmSync(scratch, { recursive: true }));

/** With the Node of this computer, which may be too old, instead of the one that runs the tests. */
async function shell(script: string, cwd: string): Promise<string> {
  const env = { PATH: `${cwd}/prefix/bin:/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin` };
  const { code, stdout, stderr } = await runLocal(['sh', '-ec', script, 'sh', packageRoot()], { cwd, env });
  expect(code, `${script}\n${stderr}`).toBe(0);
  return stdout;
}

const install = 'npm install --global --prefix "$PWD/prefix"';
const clone = (then: string) => `git clone -q "$1" clone; (cd clone; ${then}); rm -r clone; ${install} ./trivet-*.tgz`;

test.each([
  ['a git URL', `${install} "git+file://$1"`],
  ['npm pack in a clone', clone('npm pack --silent --pack-destination ..')],
  ['the built package', clone('npm run build:executable; mv dist/trivet-*.tgz ..')],
])('from %s', async (_, script) => {
  const directory = mkdtempSync(join(scratch, 'way-'));
  await shell(script, directory);
  expect(await shell('readlink -f "$(command -v trivet)"', directory)).toContain(`${directory}/prefix/`);
  await shell(
    `trivet lab down --name ${name}; trivet lab up --name ${name} --masters 1 --workers 0 --bundle ${await testBundle()}`,
    directory,
  );
  // local-care, for which the package must assemble an executable.
  await shell(`sed -i '/controlPlaneEndpoint/d; s/^  scheme:.*/  scheme: local-care/' ${file}; trivet up -f ${file} -y`, directory);
  expect(await shell(`trivet status -f ${file}`, directory)).toContain('local-care');
});
