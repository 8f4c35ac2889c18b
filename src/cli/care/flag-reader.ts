/** Reads and validates single flags, and collects their problems. */

import { isIP } from 'node:net';
import { type Address, parseAddress } from '../../care/address.ts';
import { didYouMean } from '../../model/did-you-mean.ts';
import { type FlagValues, listOf } from './flag-values.ts';
import { parseBoolean, parseDuration } from './go-values.ts';

export interface FlagReader {
  readonly isGiven: (flag: string) => boolean;
  /** The value of a boolean flag. */
  readonly isOn: (flag: string) => boolean;
  readonly text: (flag: string) => string | undefined;
  /** The unparsed texts of a list flag, one for each use. */
  readonly texts: (flag: string) => readonly string[];
  /** The values of a list flag. */
  readonly list: (flag: string) => readonly string[];
  readonly choice: <T extends string>(flag: string, choices: readonly T[], otherwise: T) => T;
  /** Milliseconds. */
  readonly duration: (flag: string, between: { readonly least: number; readonly most: number; readonly otherwise: number }) => number;
  readonly integer: (flag: string, between: { readonly least: number; readonly most: number; readonly otherwise: number }) => number;
  readonly address: (flag: string, text: string) => Address | undefined;
  /** An absolute path. */
  readonly path: (flag: string, otherwise: string) => string;
  readonly problem: (flag: string, what: string) => void;
}

/** Adds problems to the given list, each prefixed by the flag as the user wrote it. */
export function flagReader(flagValues: FlagValues, problems: string[]): FlagReader {
  const problem = (flag: string, what: string) => {
    problems.push(`${flagValues.label(flag)}: ${what}`);
  };
  const text = (flag: string) => flagValues.values.get(flag)?.at(-1);
  const reader: FlagReader = {
    isGiven: (flag) => flagValues.values.has(flag),
    isOn: (flag) => {
      const value = text(flag) ?? 'false';
      const on = parseBoolean(value);
      if (on === undefined) problem(flag, `${JSON.stringify(value)} is neither true nor false`);
      return on ?? false;
    },
    text,
    texts: (flag) => flagValues.values.get(flag) ?? [],
    list: (flag) => listOf(flagValues, flag),
    choice: (flag, choices, otherwise) => {
      const value = text(flag);
      if (value === undefined) return otherwise;
      const chosen = choices.find((choice) => choice === value.toLowerCase());
      if (chosen !== undefined) return chosen;
      const near = didYouMean(value, choices);
      problem(flag, `${JSON.stringify(value)} is not one of ${choices.join(', ')}${near === undefined ? '' : `; did you mean ${near}?`}`);
      return otherwise;
    },
    duration: (flag, { least, most, otherwise }) => {
      const value = text(flag);
      if (value === undefined) return otherwise;
      const milliseconds = parseDuration(value);
      // lvscare uses its default for 0.
      if (milliseconds === 0) return otherwise;
      if (milliseconds !== undefined && milliseconds >= least && milliseconds <= most) return milliseconds;
      problem(
        flag,
        `${JSON.stringify(value)} is not a duration from ${least} ms to ${most / 1000} s: use 200ms, 1.5s, or a number of seconds`,
      );
      return otherwise;
    },
    integer: (flag, { least, most, otherwise }) => {
      const value = text(flag);
      if (value === undefined) return otherwise;
      if (/^\d{1,9}$/.test(value) && Number(value) >= least && Number(value) <= most) return Number(value);
      problem(flag, `${JSON.stringify(value)} is not a number from ${least} to ${most}`);
      return otherwise;
    },
    address: (flag, value) => {
      const address = parseAddress(value);
      if (address === undefined) problem(flag, `${JSON.stringify(value)} ${whyNoAddress(value)}`);
      else if (unusable(address)) problem(flag, `${JSON.stringify(value)} is not a unicast address`);
      else return address;
      return undefined;
    },
    path: (flag, otherwise) => {
      const value = text(flag) ?? otherwise;
      // biome-ignore lint/suspicious/noControlCharactersInRegex: they are what is rejected
      if (!/^\/[^\x00-\x1f\x7f]*$/.test(value)) problem(flag, `${JSON.stringify(value)} is not an absolute path`);
      return value;
    },
    problem,
  };
  return reader;
}

function whyNoAddress(text: string): string {
  if (isIP(text) === 4) return `has no port: use ${text}:6443`;
  if (isIP(text) === 6) return `has no port: use [${text}]:6443`;
  if (isIP(text.replace(/:\d+$/, '')) === 6) return 'needs brackets: [IPv6]:PORT';
  if (/^\[.*%.*\]/.test(text)) return 'has a zone: use an address that needs none';
  if (/^[a-z][a-z0-9.-]*:\d+$/i.test(text)) return 'is a name: use the IP address, as names may not resolve while the cluster is down';
  return 'is not IP:PORT, such as 10.0.0.1:6443 or [fd00::1]:6443';
}

/** Unspecified, multicast, broadcast, and IPv6 link-local addresses, which need a zone. */
function unusable({ ip, family }: Address): boolean {
  if (family === 4) return /^0\./.test(ip) || Number(ip.split('.')[0]) >= 224;
  return ip === '::' || /^ff|^fe[89ab]/.test(ip);
}
