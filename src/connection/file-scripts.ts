/** Shell scripts that write, read and check files on a host. */

import { dirname, join, posix } from 'node:path';
import type { FileMode } from '../model/connection.ts';
import { quote } from '../model/quote.ts';

/** Exit status of these scripts for a missing file. */
export const missingStatus = 66;
/** Exit status of these scripts when the content differs from what was sent. */
export const differentStatus = 67;

/** Writes standard input to the file if it has the expected size: a broken connection also ends the input. */
export function writeScript(path: string, bytes: number, mode: FileMode): string {
  return replaceScript(path, mode, `[ "$(wc -c < "$new")" -eq ${bytes} ]`);
}

/** Writes standard input to the file if its SHA-256 is correct. `temporary`: does not wait until it is on the disk. */
export function receiveScript(path: string, sha256: string, mode: FileMode, { temporary = false } = {}): string {
  return replaceScript(path, mode, hasSha256('"$new"', sha256), !temporary);
}

/** Exits 0 if the file exists with this SHA-256, after setting its mode and owner; otherwise with missingStatus. */
export function alreadyThereScript(path: string, sha256: string, mode: FileMode): string {
  const file = quote([path]);
  const setMode = `chmod ${mode.mode.toString(8)} -- ${file} && chown -- ${quote([mode.owner])} ${file}`;
  return `[ -f ${file} ] && [ ! -L ${file} ] && ${hasSha256(file, sha256)} || exit ${missingStatus}; ${setMode}`;
}

export function readScript(path: string): string {
  const file = quote([path]);
  return `[ -e ${file} ] || exit ${missingStatus}; cat -- ${file}`;
}

/** Prints the file to standard output and its SHA-256 to standard error; exits with missingStatus if there is no file. */
export function sendScript(path: string): string {
  const file = quote([path]);
  return `[ -f ${file} ] || exit ${missingStatus}; cat -- ${file} && sha256sum < ${file} >&2`;
}

function replaceScript(path: string, { mode, owner }: FileMode, isComplete: string, synced = true): string {
  const file = quote([path]);
  const directory = quote([dirname(path)]);
  const template = quote([join(dirname(path), `.${posix.basename(path)}.XXXXXX`)]);
  return [
    `mkdir -p -- ${directory} || exit`,
    'umask 077',
    `new=$(mktemp -- ${template}) || exit`,
    'trap \'rm -f -- "$new"\' EXIT; trap "exit 143" TERM INT HUP',
    'cat > "$new" || exit',
    `${isComplete} || exit ${differentStatus}`,
    `chmod ${mode.toString(8)} -- "$new" && chown -- ${quote([owner])} "$new" || exit`,
    synced ? `sync -- "$new" && mv -fT -- "$new" ${file} && sync -- ${directory}` : `mv -fT -- "$new" ${file}`,
  ].join('\n');
}

/** The sha256sum of many distributions ignores the processor's instructions for it, and takes twice as long as openssl or more. */
function hasSha256(file: string, sha256: string): string {
  return `[ "$({ openssl sha256 -r < ${file} 2> /dev/null || sha256sum < ${file}; } | cut -c 1-64)" = ${quote([sha256])} ]`;
}
