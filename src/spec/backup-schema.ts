/** The schema of spec.backup: when control-plane nodes back up etcd, and what they keep. */

import * as z from 'zod';
import { isRecord } from '../model/json.ts';
import { placeOf, placeText } from '../model/storage.ts';
import type { Finding } from './finding.ts';
import { record } from './record.ts';
import { expects, integer, map, orNone, path, text } from './schema-values.ts';

const intervals = ['1h', '2h', '3h', '4h', '6h', '8h', '12h', '24h', 'never'] as const;

const copies = z.strictObject(
  {
    url: z
      .string(expects(placeText))
      .refine((value) => placeOf(value) !== undefined, expects(placeText))
      .optional()
      .describe(
        'Storage: s3://BUCKET/PATH?endpoint=https://SERVER, sftp://USER@HOST/PATH, or a directory that the control-plane nodes mount.',
      ),
    credentialsFile: path().optional().describe('With url: the file with the credentials of the storage, on this computer.'),
    sealFile: path().optional().describe('With url: the file backup.seal of trivet backup key, on this computer.'),
    directory: text('an absolute path', /^\/[^\p{Cc}]+$/u)
      .optional()
      .describe('With certificate: directory on every control-plane node, on another disk: an NFS mount, for example.'),
    certificate: text('a PEM certificate', /^-----BEGIN CERTIFICATE-----\r?\n[A-Za-z0-9+/=\r\n]+-----END CERTIFICATE-----\s*$/)
      .optional()
      .describe('With directory: certificate to encrypt the copies for. Keep its private key outside the cluster.'),
  },
  map(),
);

export const backup = z.strictObject(
  {
    every: z
      .enum(intervals, expects(intervals.join(', ')))
      .default('6h')
      .describe('How often each control-plane node makes a backup. They take turns.'),
    keep: integer('a number of backups, 1–1000', 1, 1000).default(28).describe('Number of backups that each control-plane node keeps.'),
    keepDays: integer('a number of days, 1–3650', 1, 3650).default(30).describe('Older backups are deleted, except the newest one.'),
    archive: z
      .boolean(expects('true or false'))
      .optional()
      .describe(
        'Also record every change to copies.url, for trivet restore --at and trivet past. Default: false; in a cluster that has an archive, only false ends it.',
      ),
    copies: orNone(copies, 'a map').optional().describe('Encrypted copies outside the control-plane nodes; none ends them.'),
  },
  map(),
);

/** Keys that go together. */
export function backupFindings(data: unknown): readonly Finding[] {
  const spec = record(record(data).spec);
  const { archive, every, copies: given } = record(spec.backup);
  const keys = record(given);
  const has = (...names: readonly string[]) => names.some((name) => name in keys);
  const hasDirectory = has('directory', 'certificate');
  const hasUrl = has('url', 'sealFile', 'credentialsFile') || (archive === true && given !== 'none') || (isRecord(given) && !hasDirectory);
  const needed = {
    ...(hasDirectory && { directory: 'an absolute path', certificate: 'a PEM certificate' }),
    ...(hasUrl && { url: placeText, sealFile: 'the file backup.seal that trivet backup key writes' }),
    ...(/^(s3|sftp):/.test(String(keys.url)) && { credentialsFile: 'a file as in docs/time-machine.md' }),
  };
  const finding = (message: string, expected: string, ...below: readonly string[]): Finding => ({
    path: ['spec', 'backup', ...below],
    at: 'value',
    message,
    expected,
  });
  return [
    ...Object.entries(needed).flatMap(([key, expected]) => (has(key) ? [] : finding('missing', expected, 'copies', key))),
    ...(archive === true && given === 'none' ? [finding('the archive needs copies', 'false, beside copies: none', 'archive')] : []),
    ...(hasUrl && every === 'never' ? [finding('a storage needs timed backups', '1h to 24h', 'every')] : []),
    ...(hasUrl && 'endpoints' in record(spec.etcd) ? [finding('trivet does not back up an etcd that you manage', '', 'copies')] : []),
  ];
}
