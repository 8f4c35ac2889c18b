/** Records what a data plane changed on the host beyond its own table, with the previous values, so that --clean can restore them. */

import { readFile, rm } from 'node:fs/promises';
import { join } from 'node:path';
import { isRecord, textOf } from '../../model/json.ts';
import { recordText, storedValue } from '../../model/stored-format.ts';
import type { Address } from '../address.ts';
import { writeState } from '../state-file.ts';
import { serviceName } from './service-names.ts';

export interface HostChanges {
  /** Interface to which the VIP was added; undefined: none. */
  readonly addressOn: string | undefined;
  /** Interface that was created (mode link); undefined: none. */
  readonly link: string | undefined;
  /** Kernel parameters in dotted form, with their previous values. */
  readonly sysctls: Readonly<Record<string, string>>;
}

export const noChanges: HostChanges = { addressOn: undefined, link: undefined, sysctls: {} };

/** Treats an unreadable or damaged file as missing: the previous values are unknown then. Throws NEWER_FORMAT. */
export async function readChanges(stateDirectory: string, service: Address): Promise<HostChanges> {
  const path = fileOf(stateDirectory, service);
  const content = storedValue(path, await readFile(path, 'utf8').catch(() => ''));
  if (!isRecord(content)) return noChanges;
  const sysctls = Object.entries(isRecord(content.sysctls) ? content.sysctls : {}).flatMap(([name, value]) =>
    typeof value === 'string' && /^[a-z0-9_.-]+$/i.test(name) ? [[name, value] as const] : [],
  );
  return { addressOn: textOf(content.addressOn), link: textOf(content.link), sysctls: Object.fromEntries(sysctls) };
}

/** Atomic, also across a power failure. Call it before the change. */
export function writeChanges(stateDirectory: string, service: Address, changes: HostChanges): Promise<void> {
  return writeState(fileOf(stateDirectory, service), recordText(changes));
}

export async function forgetChanges(stateDirectory: string, service: Address): Promise<void> {
  await rm(fileOf(stateDirectory, service), { force: true });
}

function fileOf(stateDirectory: string, service: Address): string {
  return join(stateDirectory, `${serviceName(service)}.changes.json`);
}
