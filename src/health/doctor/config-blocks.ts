/** Configuration files with braces and includes, as keepalived and nginx have them. */

export interface Block {
  readonly words: readonly string[];
  readonly inner: readonly Block[];
}

/**
 * A shell command that prints a file without indentation, and what it includes in the place of each include. `relativeTo`: where relative
 * paths start.
 */
export function withIncludes(path: string, relativeTo: 'main file' | 'including file'): string {
  const mayStay = relativeTo === 'main file' ? '[ -n "$2" ] || ' : '';
  return `show() (
  exec < "$1"; ${mayStay}cd "\${1%/*}"
  while read -r word rest || [ -n "$word" ]; do case $word in
    include | include[rmwba]) for file in $(printf %s "\${rest%%[;#]*}" | tr -d '"\\r'); do
      [ "$2" = ..... ] || case $file in /*) show "$file" ".$2" ;; *) show "./$file" ".$2" ;; esac
    done ;;
    *) printf '%s\\n' "$word\${rest:+ $rest}" ;;
  esac; done
); show ${path} ''`;
}

/** Each line is a block, with the lines between its braces inside. The text has no comments. */
export function blocks(text: string): readonly Block[] {
  const root: OpenBlock = { words: [], inner: [] };
  const open = [root];
  const lines = text.replaceAll(/("[^"\n]*"|'[^'\n]*'|\$\{\w+\})|([{}])/g, (all, kept?: string) => kept ?? `\n${all}\n`).split('\n');
  for (const line of lines) {
    const words = Array.from(line.matchAll(/"([^"]*)"|'([^']*)'|(\S+)/g), ([, double, single, word]) => double ?? single ?? word ?? '');
    const current = open.at(-1) ?? root;
    const last = current.inner.at(-1);
    if (words[0] === '}') open.pop();
    else if (words[0] === '{' && last !== undefined) open.push(last);
    else if (words.length > 0) current.inner.push({ words, inner: [] });
  }
  return root.inner;
}

interface OpenBlock extends Block {
  readonly inner: OpenBlock[];
}

export function named(list: readonly Block[], ...names: readonly string[]): readonly Block[] {
  return list.filter(({ words: [first = ''] }) => names.includes(first));
}

/** The words after a keyword. Of a repeated one, the last counts. */
export function setting(list: readonly Block[], name: string): readonly string[] {
  return named(list, name).at(-1)?.words.slice(1) ?? [];
}

/** The lines inside all blocks with one of these names. */
export function inside(list: readonly Block[], ...names: readonly string[]): readonly Block[] {
  return named(list, ...names).flatMap(({ inner }) => inner);
}
