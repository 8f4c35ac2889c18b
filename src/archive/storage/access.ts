/** Turns the address of a storage and its file of credentials into what rclone needs. */

import { Failure } from '../../model/failure.ts';
import { quote } from '../../model/quote.ts';
import { placeOf, placeText } from '../../model/storage.ts';
import { secretText } from './keys.ts';

export interface StorageAccess {
  readonly url: string;
  readonly path: string;
  /** Of rclone's remote. */
  readonly settings: Readonly<Record<string, string>>;
  /** Empty, or PEM; for SFTP, lines of known_hosts. */
  readonly trusted: string;
}

const remedy = 'name a file as in docs/time-machine.md, in spec.backup.copies.credentialsFile or with --credentials FILE';

/** Holds secrets. Throws USAGE or BACKUP_KEY. */
export async function storageAccess(url: string, file: string | undefined): Promise<StorageAccess> {
  const place = placeOf(url);
  // The text may contain a password.
  if (place === undefined) throw new Failure('USAGE', 'the address of the storage is not valid', { remedy: `write ${placeText}` });
  const { path } = place;
  if (place.kind === 'directory') return { url, path, settings: { type: 'local' }, trusted: '' };
  if (file === undefined)
    throw new Failure('BACKUP_KEY', `there are no credentials for ${url}: those of the cluster file go only to their own server`, {
      remedy: 'add --credentials FILE, with a file as in docs/time-machine.md',
    });
  const text = (await secretText(file, 'the file of credentials', remedy)).replaceAll('\r', '');
  const lacks = (what: string) => new Failure('BACKUP_KEY', `${file} needs ${what}`, { remedy });
  const value = (name: string): string | undefined => {
    const found = [
      ...text.matchAll(
        new RegExp(`^\\s*(?:export +)?(?:aws_)?${name}[ \\t]*[=:][ \\t]*(["']?)(\\S.*?)\\1(?:[ \\t]+#[ \\t].*)?[ \\t]*$`, 'gim'),
      ),
    ];
    if (found.length > 1) throw lacks(`one ${name}, and has ${found.length}`);
    return found[0]?.[2];
  };
  const blocks = (kind: string) => text.match(new RegExp(`-----BEGIN [A-Z ]*${kind}-----[^]*?${kind}-----`, 'g'))?.join('\n') ?? '';
  if (place.kind === 's3') {
    const [id, secret] = [value('access_key_id'), value('secret_access_key')];
    if (id === undefined || secret === undefined) throw lacks('the lines AWS_ACCESS_KEY_ID=… and AWS_SECRET_ACCESS_KEY=…');
    const provider = place.options.endpoint === undefined ? 'AWS' : 'Other';
    // The server checks each upload against its signature or its length, and the reader against its MAC.
    const quick = { no_check_bucket: 'true', no_head: 'true', upload_concurrency: '1' };
    const settings = { type: 's3', provider, ...place.options, ...quick, access_key_id: id, secret_access_key: secret };
    return { url, path, settings, trusted: blocks('CERTIFICATE') };
  }
  const { host, port, user } = place;
  const [key, pass] = [blocks('PRIVATE KEY'), value('password')];
  if (key === '' && pass === undefined) throw lacks('a private key without a passphrase, or a line password=…');
  const trusted = text.match(/^[^#\s]\S* (ssh|ecdsa)-\S+ AAAA\S+/gm)?.join('\n');
  if (trusted === undefined) throw lacks(`the host keys of the server: ssh-keyscan -p ${port} ${host} >> ${quote([file])}`);
  const login = pass === undefined ? { key_pem: `${key}\n`.replaceAll('\n', '\\n') } : { pass };
  return {
    url,
    path,
    settings: { type: 'sftp', host, port, user, shell_type: 'none', disable_hashcheck: 'true', set_modtime: 'false', ...login },
    trusted,
  };
}
