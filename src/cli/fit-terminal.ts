/** Breaks long lines of messages for a terminal, which would break them in the middle of a word. */

import { wrap } from './wrap.ts';

/** Unchanged in a pipe, where programs search for whole messages. */
export function fitTerminal(text: string, stream: { readonly isTTY?: boolean; readonly columns?: number }): string {
  const width = stream.isTTY === true ? (stream.columns ?? 0) : 0;
  return width < 40 ? text : text.replaceAll(/^.+$/gm, (line) => fitLine(line, width));
}

/** Leaves rows of tables and quoted lines of a file as they are. */
function fitLine(line: string, width: number): string {
  const [, lead = '', rest = ''] = /^( *(?:(?:next:|log:) +|[a-z]+ {2,})?)(.*)$/.exec(line) ?? [];
  if (line.length <= width || /^\d* ?\| | {2}\S+ {2}/.test(rest)) return line;
  const indent = ' '.repeat(lead.trim() === '' ? lead.length + 2 : lead.length);
  const room = width - indent.length;
  const lines: string[] = [];
  for (const piece of clausesOf(rest).flatMap((clause) => (isCommand(clause) ? [clause] : wrap(clause, 1)))) {
    const last = lines.at(-1);
    if (last !== undefined && last.length + 1 + piece.length <= room) lines[lines.length - 1] = `${last} ${piece}`;
    else lines.push(piece);
  }
  return `${lead}${lines.join(`\n${indent}`)}`;
}

/** Splits after punctuation, but not inside quotes. */
function clausesOf(text: string): readonly string[] {
  return text.match(/(?: '[^']*'| "[^"]*"|.)+?(?:[.,:;](?= )|$)/g)?.map((clause) => clause.trim()) ?? [text];
}

/** Whether it may contain one. A command with a line break in it would run as two when it is pasted. */
function isCommand(clause: string): boolean {
  return /(^| )(--?[a-z]|[|>&]|\S+@\S)|^(sudo|trivet|kubectl|kubeadm|systemctl|apt-get|ip|nft|rm|mv|cp|chmod|chown|umount|export) /.test(
    clause,
  );
}
