/** Links, navigation and commands of the documentation. The site's own output is checked when it is built: npm run build:site. */

import { existsSync, mkdirSync, mkdtempSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, posix } from 'node:path';
import { describe, expect, test } from 'vitest';
import { checkOutput } from '../../site/check-output.ts';
import { anchors, headingSlug, localLinks } from '../../site/links.ts';
import { navigation, siteMarkdown, sitePath } from '../../site/pages.ts';
import { commandPath } from '../../src/cli/help/command-path.ts';
import { readArguments } from '../../src/cli/read-arguments.ts';
import { commandTree } from '../../src/cli/run-cli.ts';
import { packageRoot } from '../../src/local/package-root.ts';
import { defaultKubernetesVersion, knownVersions, minorOf, newestMinor, versionsToBuild } from '../../src/versions/versions.ts';
import { readmeCommands } from '../parts/readme-commands.ts';

const root = packageRoot();
const read = (path: string) => readFileSync(join(root, path), 'utf8');
const documents = readdirSync(join(root, 'docs'), { recursive: true, encoding: 'utf8' })
  .filter((name) => name.endsWith('.md'))
  .map((name) => `docs/${name}`);
const pages = [
  ...documents,
  'README.md',
  'README.zh-CN.md',
  'ARCHITECTURE.md',
  'CONTRIBUTING.md',
  'CHANGELOG.md',
  'bench/README.md',
  'bench/components.md',
];

test.each(pages)('%s: links lead to existing files and headings', (path) => {
  const broken = localLinks(read(path)).filter(({ target }) => {
    const [file = '', anchor] = target.split('#');
    const linked = file === '' ? path : posix.join(posix.dirname(path), file);
    if (!existsSync(join(root, linked))) return true;
    return anchor !== undefined && linked.endsWith('.md') && !anchors(read(linked)).includes(decodeURIComponent(anchor));
  });
  expect(broken).toEqual([]);
});

test('docs/README.md leads to every page, those in Chinese by docs/zh/README.md', () => {
  const linked = ['docs/README.md', 'docs/zh/README.md'].flatMap((path) =>
    localLinks(read(path)).map(({ target }) => posix.join(posix.dirname(path), target)),
  );
  const missing = documents.filter((path) => !linked.includes(path) && !path.startsWith('docs/decisions/'));
  expect(missing).toEqual([]);
});

describe('docs/zh', () => {
  const chinese = documents.filter((path) => path.startsWith('docs/zh/'));

  test.each(chinese)('%s: full-width punctuation after Chinese characters', (path) => {
    const text = read(path).replace(/\]\([^)]*\)/g, '');
    expect(text.match(/\p{Script=Han}[,:;()!?]/gu) ?? []).toEqual([]);
  });

  test('the tutorial shows the same commands as in English', () => {
    expect(readmeCommands(read('docs/zh/first-cluster.md'))).toEqual(readmeCommands(read('docs/first-cluster.md')));
  });
});

test.each(['docs/first-cluster.md', 'docs/zh/offline.md'])('%s: its commands and flags exist', (path) => {
  const commands = readmeCommands(read(path)).filter((line) => line.startsWith('./trivet '));
  expect(commands.length).toBeGreaterThan(2);
  for (const line of commands) {
    const { args, command } = readArguments(commandTree(), line.split(' ').slice(1));
    expect(commandPath(command), line).not.toBe('');
    const end = args.indexOf('--');
    const flags = args.slice(0, end < 0 ? undefined : end).filter((word) => /^-./.test(word));
    expect(
      flags.filter((flag) => !command.options.some(({ short, long }) => flag === short || flag === long)),
      line,
    ).toEqual([]);
  }
});

const withVersions = ['docs/first-cluster.md', 'docs/zh/first-cluster.md', 'docs/offline.md', 'docs/zh/offline.md', 'docs/install.md'];

test.each(withVersions)('%s: has the current versions of Kubernetes (TRIVET_UPDATE_GOLDEN=1 writes them)', (path) => {
  const { version } = JSON.parse(read('package.json'));
  const [oldest = ''] = knownVersions.map(({ kubernetes }) => minorOf(kubernetes));
  const text = read(path);
  const current = text
    .replace(/(?<=^ +version: )v[\d.]+/gm, defaultKubernetesVersion)
    .replace(/(?<=--version )v[\d.]+/g, (named) => versionsToBuild(minorOf(named) ?? named).kubernetes)
    .replace(/^(\| (\S+) .*?\| )[\d.]+ to [\d.]+/gm, (row, start, release) =>
      release === version ? `${start}${oldest} to ${newestMinor}` : row,
    );
  if (process.env.TRIVET_UPDATE_GOLDEN === '1') writeFileSync(join(root, path), current);
  else expect(text).toBe(current);
});

describe('the pages of the site', () => {
  test('headingSlug: as GitHub', () => {
    expect(['--fix', "What's new?", 'Ask `etcd` & co', '使用三台服务器', '1. Get it'].map(headingSlug)).toEqual([
      '--fix',
      'whats-new',
      'ask-etcd--co',
      '使用三台服务器',
      '1-get-it',
    ]);
  });

  test('sitePath: start pages, other files of the repository', () => {
    expect(['docs/README.md', 'docs/zh/README.md', 'docs/etcd.md', 'examples/external.yaml', 'build.mjs'].map(sitePath)).toEqual([
      'index.md',
      'zh/index.md',
      'etcd.md',
      'reference/examples.md#external',
      undefined,
    ]);
  });

  test('siteMarkdown: links follow their pages; files that are no pages become text; wrong links stay', () => {
    const text =
      '[a](../CHANGELOG.md#notes) [zh/README.md](zh/README.md) [c](../build.mjs) [d](../gone.txt) [e](#here) [f](https://example.org/a.md)';
    const repository = { exists: (path: string) => path === 'build.mjs', titles: new Map([['zh/index.md', 'Start']]) };
    expect(siteMarkdown(text, 'docs/etcd.md', repository)).toBe(
      '[a](./project/changelog.md#notes) [Start](./zh/index.md) c [d](../gone.txt) [e](#here) [f](https://example.org/a.md)',
    );
  });

  test('navigation: headings with lists become groups', () => {
    const page = '# Start\n\n- [no](no.md)\n\n## One\n\n- [A](a.md): first\n\n### Inner\n\n- [B](b/c.md)\n\n## Empty\n';
    expect(navigation(page, 'zh')).toEqual([
      {
        text: 'One',
        items: [
          { text: 'A', link: '/zh/a.md' },
          { text: 'Inner', collapsed: true, items: [{ text: 'B', link: '/zh/b/c.md' }] },
        ],
      },
    ]);
  });

  test('checkOutput: wrong links and what comes from other hosts', async () => {
    const directory = mkdtempSync(join(tmpdir(), 'trivet-site-'));
    mkdirSync(join(directory, 'zh'));
    const good = '<a class="x" href="../a.html#here">a</a><a href="https://example.org/">b</a><h2 id="中文">c</h2><a href="#中文">d</a>';
    writeFileSync(join(directory, 'zh', 'b.html'), good);
    const bad =
      '<h1 id="here">a</h1><a href="c.html">c</a><a href="zh/b.html#gone">d</a><script type="module" src="https://example.org/x.js">';
    writeFileSync(join(directory, 'a.html'), `${bad}</script><a href="/zh/b.html">e</a>`);
    expect(await checkOutput(directory)).toEqual([
      'a.html: c.html does not exist',
      'a.html: zh/b.html#gone has no such heading',
      'a.html: <script> loads https://example.org/x.js',
      'a.html: <a> leads to /zh/b.html, which depends on the address of the site',
    ]);
  });
});
