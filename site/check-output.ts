/** Checks the built site: every link leads to a page and a heading that exist, and no page loads anything from another host. */

import { readdir, readFile } from 'node:fs/promises';
import { dirname, join, relative, resolve } from 'node:path';

/** Returns the problems, one a line. */
export async function checkOutput(directory: string): Promise<readonly string[]> {
  const files = (await readdir(directory, { recursive: true, withFileTypes: true })).flatMap((entry) =>
    entry.isFile() ? [join(entry.parentPath, entry.name)] : [],
  );
  const pages = new Map<string, string>();
  for (const path of files.filter((name) => name.endsWith('.html'))) pages.set(path, await readFile(path, 'utf8'));
  const ids = new Map(
    [...pages].map(([path, html]) => [path, new Set(Array.from(html.matchAll(/ id="([^"]*)"/g), ([, id]) => unescaped(id)))]),
  );
  const known = new Set(files);

  return [...pages].flatMap(([path, html]) => {
    const name = relative(directory, path);
    const references = html.matchAll(/<(\w+)(?: [^<>]*?)? (?:href|src)="([^"]*)"/g);
    return Array.from(references).flatMap(([, tag, written]) => {
      const target = unescaped(written);
      if (/^([a-z]+:|\/\/)/i.test(target)) return tag === 'a' || target.startsWith('data:') ? [] : [`${name}: <${tag}> loads ${target}`];
      if (target.startsWith('/')) return [`${name}: <${tag}> leads to ${target}, which depends on the address of the site`];
      const [file = '', anchor = ''] = target.split('#');
      const linked = file === '' ? path : resolve(dirname(path), decodeURI(file));
      if (!known.has(linked)) return [`${name}: ${target} does not exist`];
      const missing = anchor !== '' && ids.get(linked)?.has(decodeURIComponent(anchor)) === false;
      return missing ? [`${name}: ${target} has no such heading`] : [];
    });
  });
}

function unescaped(text = ''): string {
  return text.replaceAll('&quot;', '"').replaceAll('&#39;', "'").replaceAll('&amp;', '&');
}
