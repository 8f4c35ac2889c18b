import { expect, test } from 'vitest';
import { runSync } from '../../fake-host/lasting-shell.ts';

const program = `import { taskWords } from '${new URL('../../../launcher/task-words.ts', import.meta.url)}';
console.log(taskWords(['life', '--list', '--store-times'], 'x').join(' '));`;

test.each([
  [['life', '--list'], {}, { status: 0, stdout: 'life --list\n' }],
  [[], { npm_config_list: 'true', npm_config_store_times: 'true' }, { status: 0, stdout: '--list --store-times\n' }],
  [['--help', 'life'], {}, { status: 0, stdout: 'usage: x\n' }],
  [['--lsit'], {}, { status: 2, stdout: '', stderr: expect.stringContaining('unknown argument: --lsit\nusage: x') }],
])('taskWords: %j with the variables %j', (args, env, result) => {
  expect(runSync(process.execPath, ['--input-type=module', '-e', program, 'task', ...args], { env })).toMatchObject(result);
});
