/** Decodes a file so that it can be written back in its own encoding. */

import { isUtf8 } from 'node:buffer';
import { decodeText, encodingOf } from '../model/text.ts';

export interface EditableText {
  readonly text: string;
  readonly encode: (edited: string) => Buffer;
}

/** Bytes that are not UTF-8, such as a comment in GBK, become lone surrogates, which no decoded text has (as in Python's PEP 383). */
const surrogates = 0xdc00;

/** As with decodeText(), a lone CR becomes LF. A file that has no other line ends gets them back. */
export function editableText(bytes: Buffer): EditableText {
  const { text, encode } = decoded(bytes);
  return { text, encode: (edited) => encode(bytes.includes('\r') && !bytes.includes('\n') ? edited.replaceAll('\n', '\r') : edited) };
}

function decoded(bytes: Buffer): EditableText {
  const encoding = encodingOf(bytes);
  const mark = new TextDecoder(encoding, { ignoreBOM: true }).decode(bytes.subarray(0, 4)).startsWith('\ufeff') ? '\ufeff' : '';
  if (encoding !== 'utf-8') {
    const ordered = (little: Buffer): Buffer => (encoding === 'utf-16be' ? little.swap16() : little);
    return { text: decodeText(bytes), encode: (edited) => ordered(Buffer.from(mark + edited, 'utf16le')) };
  }
  const text = bytes.toString('latin1', Buffer.byteLength(mark)).replaceAll(/[\x80-\xff]+/g, (run) => {
    const raw = Buffer.from(run, 'latin1');
    return isUtf8(raw) ? raw.toString() : Array.from(raw, (byte) => String.fromCharCode(surrogates + byte)).join('');
  });
  const bytesOf = (part: string, index: number): Buffer =>
    index % 2 === 0 ? Buffer.from(part) : Buffer.of(part.charCodeAt(0) - surrogates);
  return {
    text: text.replaceAll(/\r(?!\n)/g, '\n'),
    encode: (edited) => Buffer.concat((mark + edited).split(/([\udc80-\udcff])/u).map(bytesOf)),
  };
}
