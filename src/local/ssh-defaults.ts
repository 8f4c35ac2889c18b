/** What the operator's ssh_config decides: the user and the port for hosts whose cluster file names none, and the ciphers. */

import { spawnSync } from 'node:child_process';
import { readdirSync, readFileSync } from 'node:fs';
import { homedir } from 'node:os';
import { join } from 'node:path';

export interface SshDefaults {
  readonly user: string;
  readonly port: number;
}

const personal = join(homedir(), '.ssh/config');
const systemWide = '/etc/ssh/ssh_config';

/**
 * Returns a function that asks OpenSSH for one address; undefined if no configuration sets a user or a port, as ssh takes milliseconds to start.
 * `file`: for tests, instead of the operator's own and the system's.
 */
export function sshDefaults(file?: string): ((address: string) => SshDefaults) | undefined {
  const files = file === undefined ? configFiles() : [file];
  if (!files.some(setsLogin)) return undefined;
  // The first value counts: trivet's default comes last. ssh itself would use the operator's name on this computer.
  const includes = file === undefined ? ['~/.ssh/config', '/etc/ssh/ssh_config'] : [file];
  const config = `${includes.map((path) => `Include ${path}\n`).join('')}Host *\nUser root\n`;
  const known = new Map<string, SshDefaults>();
  return (address) => {
    const cached = known.get(address);
    if (cached !== undefined) return cached;
    // Through a pipe of the shell: ssh cannot open the socket that Node would give it.
    const argv = ['-c', 'printf %s "$1" | ssh -G -F /dev/stdin -- "$2"', 'sh', config, address];
    const { stdout } = spawnSync('sh', argv, { encoding: 'utf8', timeout: 5000 });
    const value = (key: string) => new RegExp(`^${key} (.+)$`, 'm').exec(stdout ?? '')?.[1];
    const found = { user: value('user') ?? 'root', port: Number(value('port') ?? 22) };
    known.set(address, found);
    return found;
  };
}

/** Whether a configuration names ciphers, or includes a file that may, such as the crypto policy of a distribution. */
export function setsCiphers(files: readonly string[] = configFiles()): boolean {
  return files.some((path) => /^\s*(ciphers|include)[\s=]/im.test(textOf(path).replace(`Include ${systemWide}.d/*.conf\n`, '')));
}

function configFiles(): readonly string[] {
  return [personal, systemWide, ...included(`${systemWide}.d`)];
}

/** The *.conf files of a directory. */
function included(directory: string): readonly string[] {
  try {
    return readdirSync(directory).flatMap((name) => (/^[^.].*\.conf$/.test(name) ? [join(directory, name)] : []));
  } catch {
    return [];
  }
}

function setsLogin(path: string): boolean {
  const text = textOf(path);
  return /^\s*(user|port)[\s=]/im.test(text) || (!path.startsWith('/etc/') && /^\s*include[\s=]/im.test(text));
}

function textOf(path: string): string {
  try {
    return readFileSync(path, 'utf8');
  } catch {
    return '';
  }
}
