/** The pages of the site, made from the Markdown files of the repository. */

import { existsSync } from 'node:fs';
import { mkdir, readdir, readFile, rm, writeFile } from 'node:fs/promises';
import { basename, dirname, join, posix } from 'node:path';
import { replaceLinks } from './links.ts';

/** Pages outside docs/, and folders that code hosts show as a list of files. */
const others: Readonly<Record<string, string>> = {
  'ARCHITECTURE.md': 'project/architecture.md',
  'CONTRIBUTING.md': 'project/contributing.md',
  'CHANGELOG.md': 'project/changelog.md',
  'bench/README.md': 'project/benchmarks.md',
  'bench/components.md': 'project/component-benchmarks.md',
  examples: 'reference/examples.md',
  'docs/decisions': 'decisions/index.md',
};

/** Maps a path in the repository to one in the site; undefined if it is not a page there. */
export function sitePath(path: string): string | undefined {
  const example = /^examples\/(.+)\.yaml$/.exec(path)?.[1];
  if (example !== undefined) return `${others.examples}#${example}`;
  if (!path.startsWith('docs/') || !path.endsWith('.md')) return others[path];
  return path.slice('docs/'.length).replace(/(^|\/)README\.md$/, '$1index.md');
}

export interface Repository {
  readonly exists: (path: string) => boolean;
  /** The titles of the site's pages, by their paths in the site. */
  readonly titles: ReadonlyMap<string, string>;
}

/**
 * Rewrites the links of the page at `path`. A link whose text is a file name gets the title of its page. Links to files that are no pages
 * become text, for example those to a script.
 */
export function siteMarkdown(markdown: string, path: string, { exists, titles }: Repository): string {
  const from = sitePath(path) ?? path;
  return replaceLinks(markdown, ({ text, target }) => {
    const [file = '', anchor] = target.split('#');
    const linked = posix.join(posix.dirname(path), file).replace(/\/$/, '');
    const page = sitePath(linked);
    // A wrong link stays as it is: the build reports it.
    if (file === '' || (page === undefined && !exists(linked))) return `[${text}](${target})`;
    if (page === undefined) return text;
    const relative = posix.relative(posix.dirname(from), page);
    const words = /^\.\.\/|\.md$/.test(text) ? (titles.get(page) ?? text) : text;
    return `[${words}](${relative.startsWith('.') ? '' : './'}${relative}${anchor === undefined ? '' : `#${anchor}`})`;
  });
}

/** Writes all pages to `output`. */
export async function writePages(root: string, output: string): Promise<void> {
  await rm(output, { recursive: true, force: true });
  const documents = (await readdir(join(root, 'docs'), { recursive: true })).filter((name) => name.endsWith('.md'));
  const paths = [...documents.map((name) => `docs/${name}`), ...Object.keys(others).filter((path) => path.endsWith('.md'))];
  const texts = await Promise.all(paths.map(async (path) => [path, await readFile(join(root, path), 'utf8')] as const));
  const made = [await examplesPage(root), decisionsPage(texts)];
  const titles = new Map([
    ...texts.map(([path, text]) => [sitePath(path) ?? path, title(text)] as const),
    ...made.map(([path, text]) => [path, title(text)] as const),
  ]);
  const repository: Repository = { exists: (path) => existsSync(join(root, path)), titles };
  for (const [path, text] of [
    ...texts.map(([path, text]) => [sitePath(path) ?? path, siteMarkdown(text, path, repository)] as const),
    ...made,
  ]) {
    await mkdir(dirname(join(output, path)), { recursive: true });
    await writeFile(join(output, path), text);
  }
}

async function examplesPage(root: string): Promise<readonly [string, string]> {
  const names = (await readdir(join(root, 'examples'))).filter((name) => name.endsWith('.yaml')).toSorted();
  const files = await Promise.all(
    names.map(async (name) => {
      const text = await readFile(join(root, 'examples', name), 'utf8');
      return `## ${basename(name, '.yaml')}\n\n\`\`\`yaml\n${text.replace(/^# yaml-language-server:.*\n/, '')}\`\`\`\n`;
    }),
  );
  return ['reference/examples.md', `# Example files\n\nCluster files to start from.\n\n${files.join('\n')}`];
}

function decisionsPage(texts: readonly (readonly [string, string])[]): readonly [string, string] {
  const decisions = texts.filter(([path]) => path.startsWith('docs/decisions/')).toSorted(([a], [b]) => (a < b ? -1 : 1));
  const lines = decisions.map(([path, text]) => `- [${title(text)}](./${basename(path)})`);
  return ['decisions/index.md', `# Decisions\n\nWhy trivet is built this way, and what was considered instead.\n\n${lines.join('\n')}\n`];
}

/** Without the number, which some pages have. */
function title(markdown: string): string {
  return /^# (?:\d+\.? )?(.*)$/m.exec(markdown)?.[1] ?? '';
}

export interface NavigationItem {
  readonly text: string;
  readonly link?: string;
  readonly collapsed?: boolean;
  readonly items?: readonly NavigationItem[];
}

/** The site's navigation is the start page's: a group for each heading with a list of links, and a closed group within it for each subheading. */
export function navigation(startPage: string, folder: string): readonly NavigationItem[] {
  const groups: { text: string; items: NavigationItem[] }[] = [];
  let items: NavigationItem[] = [];
  for (const line of startPage.split('\n')) {
    const [, level, heading] = /^(##|###) (.*)$/.exec(line) ?? [];
    const [, text, link] = /^- \[(.*?)\]\((.*?)\)/.exec(line) ?? [];
    if (heading !== undefined) {
      items = [];
      if (level === '##') groups.push({ text: heading, items });
      else groups.at(-1)?.items.push({ text: heading, collapsed: true, items });
    } else if (text !== undefined && link !== undefined) items.push({ text, link: posix.join('/', folder, link) });
  }
  return groups.filter((group) => group.items.length > 0);
}
