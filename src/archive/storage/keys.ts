/** The private key, which reads copies, and the seal, which only writes them. */

import { createHash, createHmac } from 'node:crypto';
import { readFile } from 'node:fs/promises';
import { generateX25519Identity, identityToRecipient } from 'age-encryption';
import { Failure } from '../../model/failure.ts';
import { fileProblem } from '../../model/file-problem.ts';
import { Secret } from '../../model/secret.ts';
import { refuseNewerFormat } from '../../model/stored-format.ts';
import { decodeText } from '../../model/text.ts';

export interface Seal {
  /** Eight hexadecimal digits, in the name of each file. */
  readonly id: string;
  /** The public key of age. */
  readonly recipient: string;
  /** Authenticates files: anyone can encrypt for a public key. */
  readonly secret: Secret;
}

export interface BackupKey extends Seal {
  readonly identity: Secret;
  readonly path: string;
  /** The further keys in its file. */
  readonly former: readonly BackupKey[];
}

export async function newKeyText(): Promise<string> {
  return `# Reads the copies of trivet's backups. Keep it outside the cluster: without it they are lost.\n${await generateX25519Identity()}\n`;
}

/** Throws BACKUP_KEY. */
export async function readBackupKey(path: string): Promise<BackupKey> {
  const remedy = 'name the file backup.key of trivet backup key, not its seal: --backup-key FILE';
  const [first = '', ...others] = (await secretText(path, 'the private key', remedy)).match(/AGE-SECRET-KEY-1\w+/g) ?? [];
  const keyOf = async (identity: string): Promise<BackupKey> => {
    const recipient = await identityToRecipient(identity).catch(() => {
      throw new Failure('BACKUP_KEY', `${path} has no intact line that begins with AGE-SECRET-KEY-1`, { remedy });
    });
    const secret = createHmac('sha256', identity).update('trivet seal 1').digest('hex');
    return { ...sealOf(recipient, secret), identity: new Secret(identity), path, former: [] };
  };
  return { ...(await keyOf(first)), former: await Promise.all(others.map(keyOf)) };
}

export function sealText({ id, recipient, secret }: Seal): string {
  return `# Writes copies of trivet's backups, and cannot read them. Keep it secret, like a password.\nTRIVET-SEAL-1 ${recipient} ${secret.reveal()} ${id}\n`;
}

const sealRemedy = 'name the file backup.seal of trivet backup key in spec.backup.copies.sealFile';

/** Throws BACKUP_KEY. */
export async function readSeal(path: string): Promise<Seal> {
  return parseSeal(await secretText(path, 'the seal', sealRemedy), path);
}

export function parseSeal(text: string, path: string): Seal {
  refuseNewerFormat(path, Number(/TRIVET-SEAL-(\d+)/.exec(text)?.[1]));
  const [, recipient = '', secret = '', id] = /TRIVET-SEAL-1\s+(\w+)\s+(\w+)\s+(\w+)/.exec(text) ?? [];
  const seal = sealOf(recipient, secret);
  if (seal.id === id) return seal;
  const what = text.includes('AGE-SECRET-KEY') ? 'is the private key, which nodes must not get' : 'is damaged, or not a seal';
  throw new Failure('BACKUP_KEY', `${path} ${what}`, { remedy: sealRemedy });
}

function sealOf(recipient: string, secret: string): Seal {
  return {
    recipient,
    secret: new Secret(secret),
    id: createHash('sha256')
      .update(recipient + secret)
      .digest('hex')
      .slice(0, 8),
  };
}

/** Throws BACKUP_KEY. */
export function secretText(path: string, what: string, remedy: string): Promise<string> {
  return readFile(path).then(decodeText, (cause: unknown) => {
    throw new Failure(
      'BACKUP_KEY',
      /AGE-SECRET-KEY|TRIVET-SEAL|SECRET_ACCESS_KEY|\n/i.test(path)
        ? `${what} must be the name of a file, not its content`
        : `${what} ${path} ${fileProblem(cause)}`,
      { remedy },
    );
  });
}
