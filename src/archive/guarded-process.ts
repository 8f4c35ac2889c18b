/** Directories and programs that do not outlive this process, even after kill -9: they hold keys and Secrets. */

import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdir, mkdtemp } from 'node:fs/promises';
import { join } from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import { Failure } from '../model/failure.ts';
import { lastLine } from '../model/text.ts';

export async function withPrivateDirectory<T>(parent: string, work: (directory: string) => Promise<T>): Promise<T> {
  await mkdir(parent, { recursive: true, mode: 0o700 });
  const directory = await mkdtemp(join(parent, 'trivet-'));
  const script = 'read -r _; rm -rf -- "$0" || { sleep 2; rm -rf -- "$0"; }';
  const guard = spawn('sh', ['-c', script, directory], { detached: true, stdio: ['pipe', 'ignore', 'ignore'] });
  const closed = once(guard, 'close');
  try {
    return await work(directory);
  } finally {
    guard.stdin.end();
    await closed;
  }
}

/** Runs `work` once `probe` has succeeded. Throws ARCHIVE with the server's last log line if it ends before, or takes five minutes. */
export async function withServer<T>(
  argv: readonly string[],
  cwd: string,
  probe: () => Promise<unknown>,
  work: () => Promise<T>,
): Promise<T> {
  const script = 'exec 3<&0; { read -r _ <&3; kill -9 0; } & "$@"; kill -9 0';
  // Neither proxies nor ETCD_* of the user.
  const env = { PATH: process.env.PATH };
  const child = spawn('sh', ['-c', script, 'server', ...argv], { cwd, env, detached: true, stdio: ['pipe', 'ignore', 'pipe'] });
  const closed = once(child, 'close');
  let log = '';
  child.stderr.on('data', (chunk) => {
    log = (log + chunk).slice(-2000);
  });
  const deadline = performance.now() + 300_000;
  try {
    while (
      await probe().then(
        () => false,
        () => true,
      )
    ) {
      if (child.stderr.closed || performance.now() > deadline) {
        throw new Failure('ARCHIVE', `${argv[0]} does not start on this computer: ${lastLine(log)}`, {
          remedy: `check its memory and its disk: df -h ${cwd}`,
        });
      }
      await delay(100);
    }
    return await work();
  } finally {
    child.stdin.destroy();
    await closed;
  }
}
