/** Finds out how the SSH user becomes root: it is root, or it uses sudo with or without a password. */

import { Failure } from '../model/failure.ts';
import type { Host } from '../model/host.ts';
import type { Secret } from '../model/secret.ts';
import { lastLine } from '../model/text.ts';
import type { Outcome, RootAccess } from './remote-script.ts';

/** Tries one kind of root access with a command that does nothing. */
export type TryRoot = (root: RootAccess) => Promise<Outcome>;

/** Throws SUDO if the user cannot become root. Returns the outcome of a broken connection. */
export async function becomeRoot(host: Host, password: Secret | undefined, tryRoot: TryRoot): Promise<RootAccess | Outcome> {
  if (host.ssh.user === 'root') return { kind: 'root' };
  const withoutPassword = await tryRoot({ kind: 'sudo' });
  if (withoutPassword.kind === 'finished') return { kind: 'sudo' };
  if (withoutPassword.kind !== 'not-started' || withoutPassword.code === 255) return withoutPassword;
  if (/not found|No such file/.test(withoutPassword.stderr))
    throw sudoFailure(host, 'sudo is not installed', 'Install sudo on the host, or connect as root.');
  if (/must have a tty/.test(withoutPassword.stderr)) {
    throw sudoFailure(
      host,
      'sudo requires a terminal (requiretty)',
      `Allow sudo without one (echo 'Defaults:${host.ssh.user} !requiretty' > /etc/sudoers.d/trivet-tty), or connect as root.`,
    );
  }
  if (password === undefined) {
    throw sudoFailure(
      host,
      lastLine(withoutPassword.stderr) || 'sudo failed',
      `Set ssh.password for this host, allow sudo without a password (echo '${host.ssh.user} ALL=(ALL) NOPASSWD: ALL' > /etc/sudoers.d/trivet), or connect as root.`,
    );
  }
  const withPassword = await tryRoot({ kind: 'sudo-with-password', password });
  if (withPassword.kind === 'finished') return { kind: 'sudo-with-password', password };
  if (withPassword.kind !== 'not-started' || withPassword.code === 255) return withPassword;
  const wrong = /incorrect password|Sorry, try again|no password was provided/.test(withPassword.stderr);
  throw sudoFailure(
    host,
    wrong ? 'sudo rejects the password' : lastLine(withPassword.stderr) || 'sudo failed',
    wrong ? 'Check ssh.password: the same password is used for SSH and for sudo.' : 'Log in and run: sudo -l',
  );
}

function sudoFailure(host: Host, cause: string, remedy: string): Failure {
  return new Failure('SUDO', `${host.ssh.user} cannot become root on ${host.name} (${host.address}): ${cause}`, {
    host: host.name,
    remedy,
  });
}
