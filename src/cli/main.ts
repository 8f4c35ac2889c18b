/** Entry point. care, the drill agent, the help and the version start without the command line, so that they load only what they need. */

import { enableCompileCache } from 'node:module';
import { join } from 'node:path';
import { cacheDirectory } from '../local/directories.ts';

if (process.argv[2] === 'care') {
  const { careMain } = await import('./care/care-main.ts');
  process.exitCode = await careMain(process.argv.slice(3));
} else if (process.argv[2] === 'recorder') {
  const { recorderMain } = await import('../archive/recorder/recorder-main.ts');
  process.exit(await recorderMain(process.argv.slice(3)));
} else if (process.argv[2] === 'fencing-agent') {
  await (await import('../fencer/fencing-main.ts')).fencingMain();
} else if (process.argv[2] === 'drill-agent') {
  const { agentMain } = await import('../drill/agent/agent-main.ts');
  process.exitCode = await agentMain(process.argv.slice(3));
} else if (process.argv.length === 3 && ['--help', '-h', 'help'].includes(process.argv[2] ?? '')) {
  const [{ rootHelp }, { helpWidth }, { acceptClosedPipe }] = await Promise.all([
    import('./help/root-help.ts'),
    import('./help/help-text.ts'),
    import('./closed-pipe.ts'),
  ]);
  acceptClosedPipe();
  process.stdout.write(rootHelp(helpWidth()));
} else if (process.argv.length === 3 && ['--version', '-V'].includes(process.argv[2] ?? '')) {
  const [{ version }, { acceptClosedPipe }] = await Promise.all([import('./version.ts'), import('./closed-pipe.ts')]);
  acceptClosedPipe();
  process.stdout.write(`${version}\n`);
} else {
  // From the npm package; the launcher of a checkout has set it.
  if (process.env.NODE_COMPILE_CACHE === undefined) enableCompileCache(join(cacheDirectory(), 'compile'));
  const { runCli } = await import('./run-cli.ts');
  await runCli();
}
