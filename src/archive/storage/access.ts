/** Turns the address of a storage and its file of credentials into what rclone needs. */

import { Failure } from '../../model/failure.ts';
import { quote } from '../../model/quote.ts';
import { placeOf, placeText, probablePlace } from '../../model/storage.ts';
import { s3Credentials } from './credentials.ts';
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
  if (place === undefined)
    throw new Failure('USAGE', 'the address of the storage is not valid', { remedy: `write ${probablePlace(url) ?? placeText}` });
  const { path } = place;
  if (place.kind === 'directory') return { url, path, settings: { type: 'local' }, trusted: '' };
  if (file === undefined)
    throw new Failure('BACKUP_KEY', `there are no credentials for ${url}: those of the cluster file go only to their own server`, {
      remedy: 'add --credentials FILE, with a file as in docs/time-machine.md',
    });
  const text = (await secretText(file, 'the file of credentials', remedy)).replaceAll('\r', '');
  const lacks = (what: string) => new Failure('BACKUP_KEY', `${file} needs ${what}`, { remedy });
  const blocks = (kind: string) => text.match(new RegExp(`-----BEGIN [A-Z ]*${kind}-----[^]*?${kind}-----`, 'g'))?.join('\n') ?? '';
  if (place.kind === 's3') {
    const { profile, ...options } = place.options;
    const given = { ...s3Credentials(text, profile, lacks), ...options };
    const meant = probablePlace(url);
    // The name of a bucket may have dots, but the keys of AWS begin alike.
    if (meant !== undefined && given.endpoint === undefined && !given.access_key_id?.startsWith('AKIA'))
      throw new Failure('USAGE', `${url} names a bucket at AWS, and ${file} has no key of AWS`, { remedy: `write ${meant}` });
    // The url in a download of MinIO is that of its console.
    if (given.endpoint === undefined && /"url"\s*:/.test(text))
      throw new Failure('USAGE', `${url} names a bucket at AWS, and ${file} comes from another server`, {
        remedy: `add the address of its S3 API: ${url}${url.includes('?') ? '&' : '?'}endpoint=https://HOST:9000`,
      });
    const provider = providerOf(given.endpoint);
    // The server checks each upload against its signature or its length, and the reader against its MAC.
    const quick = { no_check_bucket: 'true', no_head: 'true', upload_concurrency: '1' };
    const settings = { type: 's3', provider, ...options, ...quick, ...given };
    return { url, path, settings, trusted: blocks('CERTIFICATE') };
  }
  const { host, port, user } = place;
  const passwords = [...text.matchAll(/^\s*(?:export +)?password[ \t]*[=:][ \t]*(["']?)(\S.*?)\1(?:[ \t]+#[ \t].*)?[ \t]*$/gim)];
  if (passwords.length > 1) throw lacks(`one password, and has ${passwords.length}`);
  const [key, pass] = [blocks('PRIVATE KEY'), passwords[0]?.[2]];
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

/** Alibaba and Tencent refuse a bucket's name in the path, where rclone puts it for other servers. */
function providerOf(endpoint: string | undefined): string {
  if (endpoint === undefined) return 'AWS';
  const host = URL.parse(endpoint)?.hostname ?? '';
  if (host.endsWith('.aliyuncs.com')) return 'Alibaba';
  return host.endsWith('.myqcloud.com') ? 'TencentCOS' : 'Other';
}
