/** The TLS context of checks: the CA that verifies backends, and the client certificate. Both files may appear and change at any time. */

import { readFileSync, statSync } from 'node:fs';
import { createSecureContext, type SecureContext } from 'node:tls';
import { errorCode, messageOf } from '../../model/failure.ts';
import type { CareLog } from '../log.ts';
import type { HealthCheck } from '../settings.ts';
import type { Identity } from './identity.ts';

export interface Trust {
  /** `verified: false`: the backend's certificate is not verified; the log gives the reason once. Never throws. */
  readonly now: (identity?: Identity) => { readonly verified: boolean; readonly context: SecureContext };
}

interface CaFile {
  readonly version: string;
  readonly pem: Buffer;
}

export function openTrust(check: HealthCheck, log: CareLog): Trust {
  const contextOf = openContexts();
  let known: CaFile | undefined;
  let reported: string | undefined;
  const unverified = (why: string, identity: Identity | undefined) => {
    if (reported !== why) log('warn', `the backends' certificates are not verified: ${why}`);
    reported = why;
    return { verified: false, context: contextOf(undefined, identity) };
  };
  return {
    now: (identity) => {
      if (check.kind !== 'https') return unverified('the check does not use TLS', identity);
      if (check.skipVerify) return unverified('--health-insecure-skip-verify is set', identity);
      if (check.caFile === undefined) return unverified('no CA file is set', identity);
      try {
        const { mtimeMs, ino, size } = statSync(check.caFile);
        const version = `${mtimeMs} ${ino} ${size}`;
        if (known?.version !== version) {
          const next = { version, pem: readFileSync(check.caFile) };
          contextOf(next, undefined);
          known = next;
        }
        if (reported !== undefined) log('info', `the backends' certificates are verified against ${check.caFile}`);
        reported = undefined;
      } catch (error) {
        // The last good CA stays in use while its file is replaced.
        if (known === undefined) {
          const why = errorCode(error) === 'ENOENT' ? 'does not exist yet' : `cannot be used: ${messageOf(error)}`;
          return unverified(`${check.caFile} ${why}`, identity);
        }
      }
      return { verified: true, context: contextOf(known, identity) };
    },
  };
}

/** One context for all backends: making one for each connection would parse the certificates each time. */
function openContexts(): (ca: CaFile | undefined, identity: Identity | undefined) => SecureContext {
  const made = new Map<'anonymous' | 'identified', { readonly version: string; readonly context: SecureContext }>();
  return (ca, identity) => {
    const kind = identity === undefined ? 'anonymous' : 'identified';
    const version = `${ca?.version} ${identity?.fingerprint}`;
    const found = made.get(kind);
    if (found?.version === version) return found.context;
    const client = identity === undefined ? {} : { cert: identity.cert, key: identity.key.reveal() };
    const context = createSecureContext({ ca: ca?.pem ?? [], ...client });
    made.set(kind, { version, context });
    return context;
  };
}
