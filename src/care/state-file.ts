/** Saves the last known members on disk, for a start while no apiserver answers. */

import { mkdir, open, readFile, rename, rm } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { errorCode, messageOf } from '../model/failure.ts';
import { isRecord, parseJson } from '../model/json.ts';
import { type Address, addressText, parseAddress } from './address.ts';
import type { CareLog } from './log.ts';

export interface SavedMembers {
  /** Unique, at least one. */
  readonly members: readonly Address[];
  /** Wall-clock time in ISO 8601. */
  readonly savedAt: string;
}

export interface StateFile {
  readonly path: string;
  /** undefined: no file. An invalid file, or one of another virtual server, is moved aside, logged and ignored. */
  readonly read: () => Promise<SavedMembers | undefined>;
  /** Writes only changes, and never an empty list. Logs an error once, and retries with the next change. */
  readonly write: (members: readonly Address[]) => Promise<void>;
}

export interface StateFileInput {
  readonly directory: string;
  readonly service: Address;
  readonly log: CareLog;
  /** Wall-clock milliseconds. */
  readonly now: () => number;
}

/** One file for each virtual server: members-10.103.97.2-6443.json. read and write never throw. */
export function stateFile({ directory, service, log, now }: StateFileInput): StateFile {
  const path = join(directory, `members-${service.ip.replaceAll(':', '_')}-${service.port}.json`);
  let onDisk: string | undefined;
  let lastWarning: string | undefined;

  function warnOnce(message: string, remedy: string): void {
    if (lastWarning !== message) log('warn', message, { remedy });
    lastWarning = message;
  }

  async function moveAside(why: string): Promise<void> {
    const aside = `${path}.unreadable-${new Date(now()).toISOString().replaceAll(':', '')}`;
    const moved = await rename(path, aside).then(
      () => true,
      () => false,
    );
    warnOnce(
      `ignoring the saved members in ${path}: ${why}`,
      moved ? `kept as ${aside}; delete it when no longer needed` : `check ${path}`,
    );
  }

  return {
    path,
    async read() {
      let text: string;
      try {
        text = await readFile(path, 'utf8');
      } catch (error) {
        if (errorCode(error) !== 'ENOENT') await moveAside(messageOf(error));
        return undefined;
      }
      const content = readContent(text, addressText(service));
      if (typeof content === 'string') {
        await moveAside(content);
        return undefined;
      }
      onDisk = keyOf(content.members);
      return content;
    },
    async write(members) {
      const key = keyOf(members);
      if (members.length === 0 || key === onDisk) return;
      const content = { kind, version: 1, service: addressText(service), savedAt: new Date(now()).toISOString(), members: key.split(' ') };
      try {
        await writeState(path, `${JSON.stringify(content, undefined, 2)}\n`);
        onDisk = key;
        lastWarning = undefined;
      } catch (error) {
        warnOnce(`cannot save the members in ${path}: ${messageOf(error)}`, `check the disk: df ${directory}; ls -ld ${directory}`);
      }
    },
  };
}

const kind = 'trivet-care-members';
const maxMembers = 1000;

const keyOf = (members: readonly Address[]): string => [...new Set(members.map(addressText))].sort().join(' ');

/** Returns the content, or why it is invalid. */
function readContent(text: string, service: string): SavedMembers | string {
  const content = parseJson(text);
  if (content === undefined) return 'it is not JSON';
  if (isRecord(content) && Number(content.version) > 1) return 'a newer trivet has written it';
  if (!isRecord(content) || content.kind !== kind || content.version !== 1) return 'it is not a member list of a supported version';
  if (content.service !== service) return `it does not belong to the virtual server ${service}`;
  const { members: texts, savedAt } = content;
  if (typeof savedAt !== 'string' || Number.isNaN(Date.parse(savedAt))) return 'its time is not valid';
  if (!Array.isArray(texts) || texts.length === 0 || texts.length > maxMembers) return 'it lists no members';
  const members = new Map<string, Address>();
  for (const one of texts) {
    const member = typeof one === 'string' ? parseAddress(one) : undefined;
    if (member === undefined) return 'one of its members is not an address';
    members.set(addressText(member), member);
  }
  return { members: [...members.values()], savedAt };
}

/** Writes a file of the state directory, and creates that. Atomic, also across a power failure. */
export async function writeState(path: string, text: string): Promise<void> {
  await mkdir(dirname(path), { recursive: true, mode: 0o700 });
  const temporary = `${path}.new`;
  // Do not write through a file or link that something else left there.
  await rm(temporary, { force: true, recursive: true });
  const file = await open(temporary, 'wx', 0o600);
  try {
    await file.writeFile(text);
    await file.sync();
  } finally {
    await file.close();
  }
  await rename(temporary, path);
  const holder = await open(dirname(path), 'r');
  try {
    await holder.sync();
  } finally {
    await holder.close();
  }
}
