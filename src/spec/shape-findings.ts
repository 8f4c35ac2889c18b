/** Errors of zod → findings in the terms of the cluster file, with hints for common mistakes. */

import type { z } from 'zod';
import { didYouMean } from '../model/did-you-mean.ts';
import { formatSubnet, parseSubnet } from '../model/ipv4.ts';
import { placeText, probablePlace } from '../model/storage.ts';
import { versionsOfMinor } from '../versions/versions.ts';
import { describeValue, type Finding, type Path } from './finding.ts';
import { keyOfOtherKinds, knownKeys } from './known-keys.ts';
import { valueAt } from './record.ts';
import { otherToolsKey, synonymOf, unsupportedValue } from './unsupported.ts';

type Issue = z.core.$ZodIssue;

export function shapeFindings(issues: readonly Issue[], data: unknown): readonly Finding[] {
  const found = issues.flatMap((issue) => fromIssue(issue, [], data));
  // One finding for each place; the correct spelling of a misspelled key is not reported as missing.
  const seen = new Set(
    found.flatMap(({ path, at, suggestion }) =>
      at === 'key' && suggestion !== undefined ? [placeOf([...path.slice(0, -1), suggestion])] : [],
    ),
  );
  return found.filter((finding) => {
    const place = placeOf(finding.path);
    return seen.has(place) ? false : seen.add(place);
  });
}

function placeOf(path: Path): string {
  return JSON.stringify(path);
}

function fromIssue(issue: Issue, prefix: Path, data: unknown): readonly Finding[] {
  const path = [...prefix, ...issue.path.filter((part) => typeof part !== 'symbol')];
  if (issue.code === 'unrecognized_keys') return issue.keys.map((key) => unknownKey(path, key, data));
  if (issue.code === 'invalid_key') {
    return [{ path, at: 'key', message: 'not a usable key', expected: issue.issues[0]?.message ?? '' }];
  }
  if (issue.code === 'invalid_union') {
    const branches = issue.errors.filter(
      (branch) => !branch.some((inner) => inner.path.length === 0 && inner.code !== 'unrecognized_keys'),
    );
    const [branch] = branches;
    if (branch !== undefined && branches.length === 1) return branch.flatMap((inner) => fromIssue(inner, path, data));
  }
  return [wrongValue(path, valueAt(path, data), issue.message)];
}

function unknownKey(parent: Path, key: string, data: unknown): Finding {
  const path = [...parent, key];
  const other = otherToolsKey(path);
  if (other !== undefined) return { path, at: 'key', message: other, expected: '' };
  const elsewhere = keyOfOtherKinds(parent, key, data);
  if (elsewhere !== undefined) {
    const message = `${elsewhere.kind} has no ${key}; it is an option of ${elsewhere.others.join(' and ')}`;
    return { path, at: 'key', message, expected: '' };
  }
  const keys = knownKeys(parent, data);
  const suggestion = synonymOf(path) ?? didYouMean(key, keys);
  const expected = keys.length === 0 ? '' : `one of ${keys.join(', ')}`;
  return { path, at: 'key', message: 'unknown key', expected, ...(suggestion === undefined ? {} : { suggestion }) };
}

function wrongValue(path: Path, value: unknown, expected: string): Finding {
  if (value === undefined) return { path, at: 'value', message: 'missing', expected };
  const unsupported = unsupportedValue(path, value);
  if (unsupported !== undefined) return { path, at: 'value', message: unsupported, expected: '' };
  if (path.some((part) => /^pass/i.test(String(part))) && (typeof value === 'string' || typeof value === 'number'))
    return { path, at: 'value', message: 'a password does not belong in this file', expected };
  // The URL of a chat is its password.
  if (path.includes('receivers')) return { path, at: 'value', message: 'not valid', expected };
  if (expected.startsWith('a version') && (typeof value === 'string' || typeof value === 'number')) {
    const minor = /^v?(\d+\.\d+)$/i.exec(`${value}`)?.[1];
    const versions = minor === undefined ? undefined : versionsOfMinor(minor);
    if (versions !== undefined) return { path, at: 'value', message: `${value} is incomplete: write ${versions.kubernetes}`, expected: '' };
  }
  const suggestion = probableValue(expected, value);
  const message = `${path.at(-1) === 'login' ? 'this login' : describeValue(value)} is not valid`;
  return { path, at: 'value', message, expected, ...(suggestion === undefined ? {} : { suggestion }) };
}

/** The probable intention, if there is one obvious answer. */
function probableValue(expected: string, value: unknown): string | undefined {
  if (typeof value === 'number' || typeof value === 'boolean')
    return expected.includes('in quotes') || expected.startsWith('a name of lower-case') ? `"${value}"` : undefined;
  if (typeof value !== 'string') return undefined;
  if (expected.startsWith('a version')) return /^V?\d+\.\d+\.\d+$/.test(value) ? `v${value.replace(/^V/, '')}` : undefined;
  if (expected.startsWith('an IPv4 subnet')) {
    const subnet = parseSubnet(value.trim());
    return subnet === undefined ? undefined : formatSubnet(subnet);
  }
  if (expected.startsWith('a name of lower-case')) {
    const label = value.toLowerCase().replace(/[._\s]+/g, '-');
    return /^[a-z0-9]([a-z0-9-]{0,61}[a-z0-9])?$/.test(label) ? label : undefined;
  }
  if (expected.startsWith('a port') || expected.startsWith('a VRRP'))
    return /^[1-9]\d{0,4}$/.test(value) ? `${value} without quotes` : undefined;
  if (/^a number\b/.test(expected)) return /^\d{1,9}$/.test(value) ? `${value} without quotes` : undefined;
  if (expected === placeText) return probablePlace(value);
  if (expected.startsWith('an absolute path')) return undefined;
  // Examples are no candidates.
  return didYouMean(
    value,
    expected
      .replace(/,? such as .*/, '')
      .match(/[\w./-]+/g)
      ?.filter((word) => word.length > 3 && !/^\d+$/.test(word)) ?? [],
  );
}
