/** Reads the credentials of S3 from files as tools and consoles write them: environment, INI, CSV, JSON, or a Secret of Kubernetes. Pure. */

import { parse } from 'yaml';
import { fieldsOf, isRecord } from '../../model/json.ts';

/** By rclone's names. */
export type S3Credentials = Readonly<Record<string, string>>;

/** In lower case, without separators. */
const names = {
  access_key_id: /^((aws)?accesskey(id)?|secretid)$/,
  secret_access_key: /^((aws)?secret(access)?key|accesskeysecret)$/,
  token: /^(aws)?(session|security|access)token$/,
  endpoint: /^((aws)?endpoint(url(s3)?)?|hostbase)$/,
  region: /^(aws(default)?)?region$/,
  provider: /^provider$/,
  https: /^usehttps$/,
};

interface Entry {
  readonly section: string;
  readonly name: string;
  readonly value: string;
  /** A shell would replace something in it. */
  readonly isComputed?: boolean;
}

/** `profile`: a section of the file. Throws what `needs` returns, which never gets a secret. */
export function s3Credentials(text: string, profile: string | undefined, needs: (what: string) => Error): S3Credentials {
  if (text.trimStart().startsWith('{') && documentOf(text) === undefined) throw needs('valid JSON; it may be cut off');
  const all = entriesOf(text);
  const named = (key: keyof typeof names) => all.filter(({ name }) => names[key].test(name.toLowerCase().replaceAll(/[^a-z\d]/g, '')));
  const sections = [...new Set(named('access_key_id').map(({ section }) => section))];
  if (profile === undefined ? sections.length > 1 : !sections.includes(profile))
    throw needs(`one of its profiles in the address of the storage, as in ?profile=NAME; it has ${sections.join(', ') || 'none'}`);
  const value = (key: keyof typeof names): string | undefined => {
    const found = named(key).filter((entry) => entry.section === (profile ?? sections[0]) && entry.value !== '');
    const [first] = found;
    if (first === undefined && /key/.test(key) && named(key).length > 0) throw needs(`a value for ${named(key)[0]?.name}`);
    if (found.some((entry) => entry.value !== first?.value)) throw needs(`one ${key}, and has ${found.length}`);
    if (first?.isComputed)
      throw needs(`the value of ${first.name} itself, as trivet runs no shell; if that is it, put it in single quotes`);
    return first?.value;
  };
  const [id, secret] = [value('access_key_id'), value('secret_access_key')];
  if (id === undefined || secret === undefined) throw needs('the lines AWS_ACCESS_KEY_ID=… and AWS_SECRET_ACCESS_KEY=…');
  if (value('token') !== undefined) throw needs('a lasting key: those with a session token expire, and the copies would stop');
  const endpoint = value('endpoint')?.replace(/^(?!https?:)/, /^(false|no)$/i.test(value('https') ?? '') ? 'http://' : 'https://');
  const [region, provider] = [value('region'), value('provider')];
  return {
    ...(endpoint && { endpoint }),
    ...(region && { region }),
    ...(provider && { provider }),
    access_key_id: id,
    secret_access_key: secret,
  };
}

function entriesOf(text: string): readonly Entry[] {
  const document = fieldsOf(documentOf(text));
  if (document.kind === 'Secret') {
    const decoded = Object.entries(fieldsOf(document.data)).map(([key, value]) => [key, Buffer.from(String(value), 'base64').toString()]);
    return fieldEntries({ ...Object.fromEntries(decoded), ...fieldsOf(document.stringData) });
  }
  if (text.trimStart().startsWith('{')) return fieldEntries(document);
  const lines = text.trim().split('\n');
  if (/^[\w ",]+$/.test(lines[0] ?? '') && lines[0]?.includes(',')) {
    const [head = [], ...rows] = lines.map((line) =>
      line.split(/,(?=(?:[^"]*"[^"]*")*[^"]*$)/).map((cell) => cell.trim().replace(/^"(.*)"$/, '$1')),
    );
    return rows.flatMap((row) => (row.length === head.length ? head.map((name, at) => ({ section: '', name, value: row[at] ?? '' })) : []));
  }
  let section = '';
  return lines.flatMap((line) => {
    section = /^\s*\[(?:profile )?(.*)\]/.exec(line)?.[1] ?? section;
    const [, name, quote, value = ''] =
      /^\s*(?:export +|set +|\$[Ee]nv:)?([\w-]+)\s*[=:]\s*(["']?)(.*?)\2(?:\s+[#;].*)?\s*$/.exec(line) ?? [];
    return name === undefined
      ? []
      : [{ section, name, value, isComputed: quote !== "'" && /\$\{\w.*\}|^\$\(.*\)$|^\$[A-Z_]+$|^`.*`$/.test(value) }];
  });
}

/** A value with several lines is a file, as in the Secret of Velero. */
function fieldEntries(fields: Readonly<Record<string, unknown>>): readonly Entry[] {
  return Object.entries(fields).flatMap(([name, inner]) => {
    if (isRecord(inner)) return fieldEntries(inner);
    const value = String(inner).trim();
    return value.includes('\n') ? entriesOf(value) : [{ section: '', name, value }];
  });
}

/** Without the certificate of a CA that may follow it. */
function documentOf(text: string): unknown {
  try {
    return parse(text.replace(/^-----BEGIN .*/ms, ''), { schema: 'failsafe', logLevel: 'error' });
  } catch {
    return undefined;
  }
}
