/** The kinds of values in a cluster file. The error message of each describes a valid value. */

import * as z from 'zod';
import { parseIpv4, parseSubnet } from '../model/ipv4.ts';
import type { JsonObject } from '../model/json.ts';
import { isObject } from '../model/json.ts';

export const expects = (expected: string) => ({ error: expected });

export const labelPattern = /^[a-z0-9]([a-z0-9-]{0,61}[a-z0-9])?$/;
const domainPattern = /^(?=.{1,253}$)[a-z0-9]([a-z0-9-]{0,61}[a-z0-9])?(\.[a-z0-9]([a-z0-9-]{0,61}[a-z0-9])?)*$/;
export const qualifiedPattern = /^([a-z0-9]([a-z0-9.-]{0,251}[a-z0-9])?\/)?[A-Za-z0-9]([\w.-]{0,61}[A-Za-z0-9])?$/;
export const labelValuePattern = /^([A-Za-z0-9]([\w.-]{0,61}[A-Za-z0-9])?)?$/;

export const text = (expected: string, pattern = /^[^\p{Cc}]+$/u) => z.string(expects(expected)).regex(pattern, expects(expected));
export const dnsLabel = () => text('a name of lower-case letters, digits and -, at most 63 characters', labelPattern);
/** Adopted nodes may have names with dots. */
export const nodeName = () => text('a name of lower-case letters, digits and -, at most 63 characters', domainPattern);
export const path = () => text('a path');
export const storedPasswords = [
  z.strictObject({
    env: text('the name of an environment variable', /^[A-Za-z_]\w*$/).describe('Environment variable with the password.'),
  }),
  z.strictObject({ file: path().describe('File with the password in its first line.') }),
] as const;
export const integer = (expected: string, least: number, most: number) =>
  z.number(expects(expected)).int(expects(expected)).min(least, expects(expected)).max(most, expects(expected));
export const port = () => integer('a port, 1–65535', 1, 65535);

/** As Kubernetes writes it, from 1Mi: 512Mi, 1.5Gi, 2G. */
export const sizePattern = /(?:[1-9]\d{0,6}(?:\.\d{1,3})?[MG]|0\.(?!0+G)\d{1,3}G)i?/;

/** A size with a fraction or a decimal unit becomes whole mebibytes, rounded up; other text stays. */
export function wholeSize(size: string): string {
  const [, number, prefix, binary] = /^([\d.]+)([MG])(i?)$/.exec(size) ?? [];
  if (number === undefined || /^\d+.i$/.test(size)) return size;
  return `${Math.ceil((Number(number) * (binary ? 1024 : 1000) ** (prefix === 'M' ? 2 : 3)) / 2 ** 20)}Mi`;
}

const isIpv4 = (value: string) => parseIpv4(value) !== undefined;
export const isDomain = (value: string) => domainPattern.test(value) && !/^[\d.]+$/.test(value);
const addressText = 'an IPv4 address such as 192.0.2.11';
export const address = () => z.string(expects(addressText)).refine(isIpv4, expects(addressText)).meta({ format: 'ipv4' });
const domainText = 'a DNS name such as apiserver.cluster.local';
export const domain = () => z.string(expects(domainText)).refine(isDomain, expects(domainText)).meta({ format: 'hostname' });
export const domainOrAddress = () => z.string(expects(domainText)).refine((value) => isDomain(value) || isIpv4(value), expects(domainText));
const subnetText = 'an IPv4 subnet such as 10.244.0.0/16';
export const subnet = () =>
  z
    .string(expects(subnetText))
    .refine((value) => parseSubnet(value) !== undefined, expects(subnetText))
    .meta({ pattern: '^[0-9.]+/[0-9]+$' });
const sanText = 'a DNS name or an IPv4 address';
export const subjectName = () =>
  z.string(expects(sanText)).refine((value) => isIpv4(value) || isDomain(value.replace(/^\*\./, '')), expects(sanText));
export const interfaceName = () => text('the name of a network interface, at most 15 letters, digits and _.@+-', /^\w[\w.@+-]{0,14}$/);

export const map = (expected = 'a map') => ({
  error: (issue: { readonly code?: string | undefined }) => (issue.code === 'invalid_type' ? expected : undefined),
});
export const list = expects('a list');

export const passthrough = (kind: string) =>
  z
    .custom<JsonObject>(isObject, expects(`a map of ${kind} fields`))
    .default({})
    .meta({
      type: 'object',
      description: `Raw ${kind}, merged into trivet's key by key. Lists of named items, such as arguments, are merged by name; other lists are replaced.`,
    });

/** For a setting that a running cluster keeps if its line is missing. */
export function orNone<Schema extends z.ZodType>(schema: Schema, what: string) {
  return z.union([schema, z.literal('none')], expects(`${what}, or none`));
}

/** For an entry that `up` can remove. */
export const state = (description: string) => z.enum(['present', 'absent'], expects('present or absent')).optional().describe(description);
