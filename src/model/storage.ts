/** The place outside the cluster that keeps encrypted backups and the archive. */

export interface StorageOptions {
  readonly url: string;
  /** Paths on the operator's computer. */
  readonly credentialsFile?: string | undefined;
  readonly sealFile: string;
}

export type Place = { readonly path: string } & (
  | { readonly kind: 'directory' }
  | { readonly kind: 's3'; readonly options: Readonly<Record<string, string>> }
  | { readonly kind: 'sftp'; readonly user: string; readonly host: string; readonly port: string }
);

export const placeText = 's3://BUCKET/PATH?endpoint=https://SERVER, sftp://USER@HOST/PATH or an absolute path, without a password';

const s3Options = new Map([
  ['endpoint', /^https?:\/\/[\w.:[\]-]+\/?$/],
  ['region', /^[\w-]+$/],
  ['provider', /^\w+$/],
  ['version_at', /^\d{4}-\d\d-\d\dT[\d:]{8}Z$/],
  ['profile', /^[\w .@-]+$/],
]);

/** undefined: the text is not such an address. */
export function placeOf(text: string): Place | undefined {
  if (/\p{Cc}/u.test(text)) return undefined;
  if (text.startsWith('/')) return { kind: 'directory', path: text };
  const url = URL.parse(text);
  if (url === null || url.password !== '' || url.hash !== '' || url.hostname === '') return undefined;
  // As it was typed: URL would encode it.
  const path = text.replace(/^[^/]*\/\/[^/?]*|\/*(\?.*)?$/g, '');
  if (url.protocol === 'sftp:' && /^[\w.-]+$/.test(url.username) && url.search === '' && path !== '') {
    const host = url.hostname;
    return { kind: 'sftp', user: url.username, host, port: url.port || '22', path: path.replace(/^\/~(\/|$)/, '') };
  }
  const isValid = [...url.searchParams].every(([name, value]) => s3Options.get(name)?.test(value));
  if (url.protocol !== 's3:' || url.username !== '' || url.port !== '' || !isValid) return undefined;
  const [, bucket = url.hostname, region] = /^(.*?)\.?\bs3(?:[.-]([a-z]+(?:-[a-z]+)+-\d))?\.amazonaws\.com$/.exec(url.hostname) ?? [];
  const options = { ...(region && { region }), ...Object.fromEntries(url.searchParams) };
  return bucket + path === '' ? undefined : { kind: 's3', path: (bucket + path).replace(/^\//, ''), options };
}

/** The address that was meant by one for scp, with the server in place of the bucket, or without https://. Never has a password. */
export function probablePlace(text: string): string | undefined {
  const meant = text
    .replace(/^([\w.-]+@[\w.-]+):(?:~\/|(?!\/))/, '$1:/~/')
    .replace(/^([\w.-]+@[\w.-]+):/, 'sftp://$1')
    .replace(/^s3:\/\/(?![^/]*amazonaws\.com\/)([\w-]+[.:][\w.:-]+\/[^?]+)$/, 'https://$1')
    .replace(/^(https?:\/\/[\w.:-]+)\/([^?]+)$/, 's3://$2?endpoint=$1')
    .replace(/([?&]endpoint=)(?!https?:)/, '$1https://');
  return meant === text || placeOf(meant) === undefined ? undefined : meant;
}

export function withStoragePaths({ url, credentialsFile, sealFile }: StorageOptions, convert: (path: string) => string): StorageOptions {
  return { url, sealFile: convert(sealFile), ...(credentialsFile && { credentialsFile: convert(credentialsFile) }) };
}
