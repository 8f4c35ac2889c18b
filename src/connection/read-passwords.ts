/** Reads SSH passwords from the sources in the cluster file, each source once. */

import { readFile, stat } from 'node:fs/promises';
import { Failure } from '../model/failure.ts';
import { fileProblem } from '../model/file-problem.ts';
import type { Host, PasswordSource } from '../model/host.ts';
import { Secret } from '../model/secret.ts';
import { decodeText, saveAsUtf8 } from '../model/text.ts';

export interface PasswordInput {
  readonly environment: Readonly<Record<string, string | undefined>>;
  readonly ask: ((question: string) => Promise<Secret>) | undefined;
  readonly warn: (message: string) => void;
}

/** Returns the password of a host, or undefined if it has no source. Throws PASSWORD_MISSING if the source does not provide one. */
export type Passwords = (host: Host) => Promise<Secret | undefined>;

export function readPasswords(input: PasswordInput): Passwords {
  const fetched = new Map<string, Promise<Secret>>();
  return async (host) => {
    const source = host.ssh.password;
    if (source === undefined) return undefined;
    const key = JSON.stringify(source);
    const secret = fetched.get(key) ?? fetchPassword(source, input);
    fetched.set(key, secret);
    try {
      return await secret;
    } catch (error) {
      fetched.delete(key);
      throw error;
    }
  };
}

async function fetchPassword(source: PasswordSource, { environment, ask, warn }: PasswordInput): Promise<Secret> {
  switch (source.kind) {
    case 'environment': {
      const value = environment[source.variable];
      if (value) return oneLine(value, `the environment variable ${source.variable}`);
      throw new Failure(
        'PASSWORD_MISSING',
        `the environment variable ${source.variable} is not set, and the SSH password is read from it`,
        {
          remedy: `Set it for this command only: read -rs ${source.variable}; export ${source.variable}`,
        },
      );
    }
    case 'file':
      return await fromFile(source.path, warn);
    case 'prompt':
      if (ask !== undefined) return await ask('SSH (and sudo) password: ');
      throw new Failure('PASSWORD_MISSING', 'cannot prompt for the SSH password: there is no terminal', {
        remedy: 'Set ssh.password to a file or an environment variable.',
      });
  }
}

async function fromFile(path: string, warn: (message: string) => void): Promise<Secret> {
  let text: string;
  try {
    text = decodeText(await readFile(path));
    const { mode } = await stat(path);
    if ((mode & 0o077) !== 0) warn(`the password file ${path} is readable by other users: chmod 600 ${path}`);
  } catch (error) {
    throw new Failure('PASSWORD_MISSING', `the password file ${path} ${fileProblem(error)}`, { cause: error, remedy: `ls -l ${path}` });
  }
  if (/[\uFFFD\0]/.test(text))
    throw new Failure('PASSWORD_MISSING', `the password file ${path} is neither UTF-8 nor UTF-16`, { remedy: saveAsUtf8 });
  return oneLine(text.replace(/[\r\n]+$/, ''), `the password file ${path}`);
}

function oneLine(value: string, where: string): Secret {
  if (value !== '' && !/[\r\n\0]/.test(value)) return new Secret(value);
  throw new Failure('PASSWORD_MISSING', `${where} must contain a single line`, { remedy: 'Store only the password in it.' });
}
