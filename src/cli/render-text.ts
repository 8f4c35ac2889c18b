/** Formats rendered files as text: the assumptions first, then each file under its path. */

import type { RenderedFile, RenderedHost } from '../operations/render/render-host.ts';

/** `why`: why no host was contacted; undefined if hosts were. */
export function renderText({ host, assumptions, files }: RenderedHost, why: string | undefined): string {
  const lines = assumptions.map(({ phase, text }) => `#   ${phase}: ${text}`);
  const head =
    lines.length === 0
      ? ''
      : `# ASSUMED for ${host}${why === undefined ? ', as a host did not answer' : ` (${why})`}:\n${lines.join('\n')}\n\n`;
  return `${head}${files.map(fileText).join('\n')}`;
}

function fileText({ phase, path, mode, owner, block, temporary, content }: RenderedFile): string {
  const how = block === undefined ? `${mode} ${owner}` : `block "trivet ${block}", the rest of the file is kept`;
  return `==> ${path} <==  ${how}  (${phase}${temporary ? ', removed at its end' : ''})\n${content === '' ? nothing(path) : content}`;
}

function nothing(path: string): string {
  return path.endsWith('.crt') ? '(a certificate, created on the hosts)\n' : '(empty)\n';
}

/** Selects the files of a phase, or the file with a path. */
export function chooseFiles(files: readonly RenderedFile[], only: string | undefined): readonly RenderedFile[] {
  if (only === undefined) return files;
  return files.filter(({ path, phase }) => (only.startsWith('/') ? path === only : phase === only));
}
