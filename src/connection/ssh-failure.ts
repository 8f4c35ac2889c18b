/** Converts the error messages of OpenSSH to Failures. No other code depends on its wording. */

import { Failure } from '../model/failure.ts';
import type { FailureCode } from '../model/failure-codes.ts';
import type { Host } from '../model/host.ts';
import { lastLine } from '../model/text.ts';

interface Known {
  readonly phrase: RegExp;
  readonly code: FailureCode;
  readonly cause: string;
  /** Default: the ssh command to try by hand. */
  readonly remedy?: string;
  /** Shown before the ssh command. */
  readonly advice?: string;
}

/** The first phrase that matches decides. Those of OpenSSH have been stable since version 7; the others are those of PAM and login shells. */
const known: readonly Known[] = [
  { phrase: /REMOTE HOST IDENTIFICATION HAS CHANGED/, code: 'HOST_KEY_CHANGED', cause: 'its host key differs from the recorded one' },
  { phrase: /REVOKED HOST KEY DETECTED/, code: 'HOST_KEY_CHANGED', cause: 'its host key is marked as revoked' },
  { phrase: /Host key verification failed/, code: 'HOST_KEY_CHANGED', cause: 'its host key cannot be verified' },
  {
    phrase: /UNPROTECTED PRIVATE KEY FILE|bad permissions/,
    code: 'AUTHENTICATION',
    cause: 'the private key file is readable by others, so ssh ignores it (chmod 600)',
  },
  { phrase: /Identity file .* not accessible/, code: 'AUTHENTICATION', cause: 'the private key file does not exist' },
  {
    phrase: /Load key .*: (invalid format|error in libcrypto)/,
    code: 'AUTHENTICATION',
    cause: 'the key file does not contain a private key',
  },
  { phrase: /Load key .*: incorrect passphrase/, code: 'AUTHENTICATION', cause: 'the private key has a passphrase: add it to ssh-agent' },
  {
    phrase: /ssh_askpass: exec\(.*Permission denied/,
    code: 'AUTHENTICATION',
    cause: 'ssh cannot ask for the password, because the directory for temporary files on this computer is mounted with noexec',
    remedy: 'Name another directory: export TMPDIR="$HOME"; or log in with a key.',
  },
  {
    phrase: /password has expired|change your password immediately|Password change required/i,
    code: 'AUTHENTICATION',
    cause: 'the password of this user has expired: log in once and set a new one',
  },
  { phrase: /account has expired/i, code: 'AUTHENTICATION', cause: 'the account of this user has expired' },
  {
    phrase: /account is (currently )?not available/i,
    code: 'AUTHENTICATION',
    cause: 'this user may not log in: its shell is nologin',
  },
  {
    phrase: /System is (booting up|going down)/,
    code: 'CONNECTION_REFUSED',
    cause: 'it is booting or shutting down, and admits only root',
  },
  { phrase: /Too many authentication failures/, code: 'AUTHENTICATION', cause: 'ssh offered too many keys before the right one' },
  {
    phrase: /Permission denied/,
    code: 'AUTHENTICATION',
    cause: 'it rejects the user, the key or the password',
    advice:
      'name the user, the key or the password (--user, --pk, --ask-passwd, or spec.ssh of the cluster file). A key with a passphrase needs ssh-add first',
  },
  { phrase: /Could not resolve hostname/, code: 'CONNECTION_REFUSED', cause: 'its name cannot be resolved' },
  {
    phrase: /Connection timed out|Operation timed out|timed out during banner/,
    code: 'CONNECTION_TIMEOUT',
    cause: 'connection timed out',
  },
  { phrase: /No route to host|Network is unreachable|Host is down/, code: 'CONNECTION_TIMEOUT', cause: 'no route to host' },
  {
    phrase: /Connection refused/,
    code: 'CONNECTION_REFUSED',
    cause: 'connection refused',
    advice: 'start sshd there, or name its port (--port, or spec.ssh.port of the cluster file)',
  },
  {
    phrase: /Connection (closed|reset) by UNKNOWN port|stdio forwarding failed/,
    code: 'CONNECTION_REFUSED',
    cause:
      'the jump host did not pass the connection on: the host refuses it, or the jump host admits too few logins at one time (MaxStartups)',
  },
  {
    phrase: /kex_exchange_identification|banner exchange|Connection (closed|reset) by/,
    code: 'CONNECTION_REFUSED',
    cause: 'it closed the connection before the login: it is booting, overloaded, or blocks this address',
  },
  { phrase: /not responding|Broken pipe|Connection reset|client_loop/, code: 'CONNECTION_LOST', cause: 'the connection broke' },
];

/** `stderr`: what the ssh that failed to connect printed. `sshCommand`: the equivalent ssh command to run by hand. */
export function sshFailure(host: Host, stderr: string, sshCommand: string): Failure {
  const match = known.find(({ phrase }) => phrase.test(stderr));
  const output = lastLine(stderr);
  const cause = match?.cause ?? (output || 'ssh ended without an error message');
  const place = `${host.name} (${host.address}, port ${host.ssh.port}, user ${host.ssh.user})`;
  const code = match?.code ?? 'CONNECTION_REFUSED';
  if (code === 'HOST_KEY_CHANGED') return hostKeyFailure(host, place, stderr, cause);
  const user = otherUser.exec(stderr)?.[1];
  if (user !== undefined) {
    return new Failure('AUTHENTICATION', `cannot connect to ${place}: it asks to log in as ${user}`, {
      host: host.name,
      remedy: `Log in as ${user}: ssh: {user: ${user}} in spec of the cluster file, or --user ${user}`,
    });
  }
  return new Failure(code, `cannot connect to ${place}: ${cause}`, {
    host: host.name,
    remedy: match?.remedy ?? `${match?.advice === undefined ? '' : `${match.advice}. `}Try: ${sshCommand}`,
    ...(output === '' ? {} : { findings: [`ssh: ${output.replace(/^ssh: /, '')}`] }),
    cause: stderr,
  });
}

/** Cloud images admit root's key only to say: Please login as the user "debian" rather than the user "root". */
const otherUser = /Please log ?in as the (?:user )?"?([\w.-]+)"? (?:user )?rather than/i;

export function asksForOtherUser(output: string): boolean {
  return otherUser.test(output);
}

/**
 * Whether another attempt may succeed: sshd accepted the connection and dropped it, because it limits the logins at one time (MaxStartups), on the
 * host or on a jump host; or the host is still booting.
 */
export function wasDropped(error: unknown): boolean {
  return error instanceof Failure && /kex_exchange_identification|by UNKNOWN port|System is booting up/.test(String(error.cause));
}

/** Whether ssh has ended before it connected, because it is older than 8.7. */
export function isOldClient(error: unknown): boolean {
  return error instanceof Failure && /^command-line:? line 0: Bad configuration option: sessiontype/m.test(String(error.cause));
}

/** Whether the host refused another session on a working connection (MaxSessions of sshd). */
export function isSessionRefused(stderr: string): boolean {
  return /[Ss]ession open refused by peer|open failed: (administratively prohibited|connect failed|resource shortage)/.test(stderr);
}

function hostKeyFailure(host: Host, place: string, stderr: string, cause: string): Failure {
  const offending = /Offending (?:\S+ )?key(?: for IP)? in (.+):(\d+)/.exec(stderr);
  const command = /^\s*(ssh-keygen -f .+ -R .+?)\s*$/m.exec(stderr)?.[1];
  const where = offending === null ? '' : `, line ${offending[2]} of ${offending[1]}`;
  const name = host.ssh.port === 22 ? host.address : `[${host.address}]:${host.ssh.port}`;
  return new Failure('HOST_KEY_CHANGED', `did not connect to ${place}: ${cause}${where}; nothing was sent`, {
    host: host.name,
    remedy: `If the host was reinstalled, remove the old key: ${command ?? `ssh-keygen -R '${name}'`}. If not, the connection may be intercepted.`,
  });
}
