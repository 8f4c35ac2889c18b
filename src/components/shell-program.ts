/** Shell programs are `.sh` files beside their components; a header sets their parameters. */

import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { packageRoot } from '../local/package-root.ts';
import { quote } from '../model/quote.ts';
import type { CommandAction } from '../model/step.ts';
import { apiCurl } from './kubeadm/api-curl.ts';
import { apiListFunction } from './kubeadm/api-list.ts';
import { kubectl } from './kubeadm/kubectl.ts';

/** By path. Every host gets most of them. */
const texts = new Map<string, string>();

const builtIn = {
  admin_kubectl: `admin_kubectl() { ${kubectl} "$@"; }\n`,
  api_list: apiListFunction,
  api_curl: `api_curl() { ${apiCurl} "$@"; }\n`,
};

export type ShellParameters = Readonly<Record<string, string | number>>;

/**
 * The program's text with `name='value'` lines after its first line. Paths are relative to src/, for example
 * `components/keepalived/vip-watch.sh`. The file names its parameters with `: "${name:?}"`, and files of functions with a line such as
 * `# uses: deadline.sh etcd/x.sh`, relative to src/components. It may call `admin_kubectl`, `api_list` and `api_curl`, which are defined for it.
 */
export function shellProgram(path: string, parameters: ShellParameters): string {
  const { interpreter, body, uses } = read(path);
  const header = Object.entries(parameters).map(([name, value]) => `${name}=${quote([String(value)])}\n`);
  const code = `${shellFunctions(...uses)}${body}`;
  const used = Object.entries(builtIn).flatMap(([name, text]) => (code.includes(`${name} `) ? [text] : []));
  return `${interpreter}# Written by trivet: the next trivet up overwrites changes.\n${[...header, ...used].join('')}${code}`;
}

/** The functions of these files in src/components, and of those that they use, for a script that is composed in TypeScript. */
export function shellFunctions(...files: readonly string[]): string {
  const withUsed = (file: string): readonly string[] => [...read(`components/${file}`).uses.flatMap(withUsed), file];
  return [...new Set(files.flatMap(withUsed))].map((file) => read(`components/${file}`).body).join('');
}

function read(path: string): { readonly interpreter: string; readonly body: string; readonly uses: readonly string[] } {
  const text = texts.get(path) ?? readFileSync(join(packageRoot(), 'src', path), 'utf8');
  texts.set(path, text);
  const start = text.indexOf('\n') + 1;
  const [line = '', uses] = /^# uses: (.*)\n/m.exec(text) ?? [];
  return { interpreter: text.slice(0, start), body: text.slice(start).replace(line, ''), uses: uses?.split(' ') ?? [] };
}

/** A command of a program whose first argument says what to do. With `check`, it must exit 0 if that is done. */
export function verbCommand(program: string, verb: string, rest: Pick<CommandAction, 'timeoutSeconds' | 'hint'>): CommandAction {
  const run = (word: string) => ['sh', '-c', program, 'trivet', word];
  return { kind: 'command', argv: run(verb), check: run('check'), ...rest };
}
