/** Combines several small commands into one, with a heading before the output of each: one exec over SSH instead of many. */

const heading = '==section ';

/** Many files that a host is asked for do not exist, and a process costs more than all else in a read. */
const cheapCat = `cat() { case "$# \${1:-}" in "1 /"*) [ -e "$1" ] || return ;; esac; command cat "$@"; }`;

/** Returns argv that runs the shell commands in order, also after one failed. Discards standard error. `args` are `$1`, `$2`, …. */
export function sections(commands: Readonly<Record<string, string>>, args: readonly string[] = []): readonly string[] {
  const script = Object.entries(commands)
    .map(([name, command]) => `printf '\\n${heading}%s\\n' ${name}; { ${command}; } 2> /dev/null < /dev/null`)
    .join('\n');
  return ['sh', '-c', `export LC_ALL=C; ${cheapCat}\n${script}\ntrue`, 'trivet', ...args];
}

/** Returns a lookup for the trimmed output of each section; '' if it is empty or missing. */
export function readSections(stdout: string): (name: string) => string {
  const found = new Map<string, string>();
  for (const part of `\n${stdout}`.split(`\n${heading}`).slice(1)) {
    const end = part.indexOf('\n');
    if (end >= 0) found.set(part.slice(0, end), part.slice(end + 1).trim());
  }
  return (name) => found.get(name) ?? '';
}

/** Non-empty lines, trimmed. */
export function lines(text: string): readonly string[] {
  return text
    .split('\n')
    .map((line) => line.trim())
    .filter((line) => line !== '');
}

/** Reads the output of `tail -v -n +1`: each file's content by its path. */
export function readFiles(stdout: string): ReadonlyMap<string, string> {
  const parts = stdout.split(/^==> (.+) <==$/m).slice(1);
  return new Map(parts.flatMap((path, index) => (index % 2 === 0 ? [[path, (parts[index + 1] ?? '').trim()]] : [])));
}
