/** Removes secrets from text that leaves this computer: keys, tokens, passwords. Rather too much than too little. */

const removed = '«removed»';

const labels =
  'password|passwd|passphrase|[-_]pass|secret|token|credentials?|(?:api|access|secret)[-_]?key|private[-_]?key|certificate[-_]?key|client-key-data|key-data';

const secretName = `\\\\*["']?[\\w.-]*(?:${labels})[\\w.-]*\\\\*["']?`;

/** In this order: the first ones contain what the later ones would cut to pieces. */
const patterns: readonly (readonly [secret: RegExp, instead: string])[] = [
  // Also without its end or its beginning, which the tail of a log may have cut off.
  [/-----BEGIN [A-Z ]*PRIVATE KEY-----[\s\S]*?(?:-----END [A-Z ]*PRIVATE KEY-----|$)/g, removed],
  [/\b((?:proxy-)?authorization\\*["']?\s*[:=]\s*)[^\r\n]+/gi, `$1${removed}`],
  [/\b((?:bearer|basic)\s+)[\w.~+/=-]{8,}/gi, `$1${removed}`],
  // JSON Web Tokens, as service accounts have them.
  [/\beyJ[\w-]{5,}\.[\w-]+\.[\w-]*/g, removed],
  // Bootstrap tokens of kubeadm.
  [/\b[a-z0-9]{6}\.[a-z0-9]{16}\b/g, removed],
  [/(:\/\/)[^\s/@"']+@/g, `$1${removed}@`],
  // A block of YAML: token: | and the lines below it.
  [new RegExp(`((?:${labels}):[ \\t]*[|>][-+\\d]*[ \\t]*\\r?\\n)(?:[ \\t]+[^\\r\\n]+(?:\\r?\\n|$))+`, 'gi'), `$1${removed}\n`],
  // Arguments and environment variables in kubeadm's configuration and in pods: name: DB_PASSWORD, value: x. Lines below it belong to the value.
  [
    new RegExp(
      `(\\bname\\\\*["']?:\\s*${secretName},?\\s*\\\\*["']?value\\\\*["']?:[ \\t]*)(?:[|>][-+\\d]*(?:\\r?\\n[ \\t]+[^\\s-][^\\r\\n]*)+|[^\\r\\n]+)`,
      'gi',
    ),
    `$1${removed}`,
  ],
  [new RegExp(`(\\bvalue:[ \\t]*)[^\\r\\n]+?(?=,?\\s*name:\\s*${secretName})`, 'gi'), `$1${removed}`],
  // password: x, "token": "x", \"token\":\"x\" in a log of JSON, SSH_PASSWORD=x, --certificate-key x.
  [new RegExp(`((?:${labels})\\\\*["']?\\s*[:=]\\s*)(\\\\*["'])(?!\\2)[^\\r\\n]*?(?:\\2|(?=[\\r\\n]|$))`, 'gi'), `$1$2${removed}$2`],
  [new RegExp(`((?:${labels})\\\\*["']?\\s*[:=]\\s*)(?!\\\\*["'«])[^\\s,;}\\]]+`, 'gi'), `$1${removed}`],
  [new RegExp(`(--[\\w-]*(?:${labels})\\s+)(?!«)\\S+`, 'gi'), `$1${removed}`],
  // Keys and certificates without their frame. Digests and container ids are hexadecimal, and paths have no such mixture.
  [/(?<![\w+/=])(?![0-9a-f]+(?![\w+/=]))(?=[^\s]*[a-z])(?=[^\s]*[A-Z])(?=[^\s]*\d)[A-Za-z0-9+/_-]{60,}={0,2}/g, removed],
];

export interface Redacted {
  readonly text: string;
  /** How many places were removed. */
  readonly removed: number;
}

export function redact(given: string): Redacted {
  let text = given;
  for (const [secret, instead] of patterns) text = text.replaceAll(secret, instead);
  return { text, removed: text.split(removed).length - given.split(removed).length };
}

/** Data as JSON: each text is redacted by itself, so that the result can still be parsed. */
export function redactData(data: unknown): Redacted {
  let count = 0;
  const text = JSON.stringify(
    data,
    function (this: { readonly name?: unknown }, key, value: unknown) {
      if (typeof value !== 'string') return value;
      const result = redact(value);
      const whole =
        result.removed === 0 && value !== '' && isLabel.test(key === 'value' ? String(this.name) : key)
          ? { text: removed, removed: 1 }
          : result;
      count += whole.removed;
      return whole.text;
    },
    2,
  );
  return { text: `${text}\n`, removed: count };
}

const isLabel = new RegExp(`(?:${labels})$`, 'i');
