/** Builds the command line for a host's login shell, and separates the command's output from that of the shell and of OpenSSH. */

import type { RunResult } from '../model/connection.ts';
import { quote } from '../model/quote.ts';
import type { Secret } from '../model/secret.ts';

/** How the SSH user becomes root. */
export type RootAccess =
  | { readonly kind: 'root' }
  | { readonly kind: 'sudo' }
  | { readonly kind: 'sudo-with-password'; readonly password: Secret };

export interface RemoteScript {
  /** Random word of this process, used in the markers around the script's output. */
  readonly token: string;
  readonly root: RootAccess['kind'];
  /** POSIX shell code, such as a quoted argv. */
  readonly script: string;
  /** The host itself kills the command after this time, even if the connection is lost; 0: never. */
  readonly timeoutSeconds: number;
}

/** The programs of a bundle come first. */
const path = '/opt/trivet/tools/bin:/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin';

/**
 * /etc/environment sets these for every login. Requests between hosts of the cluster must not go through a proxy, and kubeadm would copy the
 * variables into the pods of the control plane.
 */
const proxies = ['http', 'https', 'ftp', 'all', 'no'].flatMap((kind) => [`${kind}_proxy`, `${kind}_proxy`.toUpperCase()]).join(' ');

/** An administrator's own settings would lead trivet's commands to another cluster, and etcdctl refuses a flag that a variable also sets. */
const toolSettings = [
  ...['KUBECONFIG', 'CONTAINERD_ADDRESS'],
  ...['ENDPOINTS', 'CACERT', 'CERT', 'KEY', 'API'].map((name) => `ETCDCTL_${name}`),
].join(' ');

/**
 * Returns a command line that runs the script as root. `timeout` creates a process group that can be killed as a unit; its ID is in the
 * start marker. ssh's exit status 255 is ambiguous, so the script's exit status is also sent in a marker.
 */
export function rootCommandLine({ token, root, script, timeoutSeconds }: RemoteScript): string {
  const lines = [
    // sudo reads the line with the password only if it needs one. It must not reach the command.
    ...(root === 'sudo-with-password' ? [`while IFS= read -r line; do [ "$line" = ${stdinMarker(token)} ] && break; done`] : []),
    `LC_ALL=C PATH=${path}; export LC_ALL PATH; unset ${proxies} ${toolSettings}; umask 022; cd /`,
    `printf %s "${startMarker(token)}"`,
    `printf %s "${token}-start-$PPID;" >&2`,
    `(${script}\n)`,
    exitMarker(token),
  ];
  const shell = ['timeout', '-k', '5', String(timeoutSeconds), '/bin/sh', '-c', lines.join('\n')];
  return `exec ${quote([...sudo(root), ...shell])}`;
}

/**
 * Returns the command line for the user's login shell. fish and csh read quoted text differently from sh: they get no quotes, backslashes or
 * line breaks to interpret.
 */
export function forLoginShell(shell: string, commandLine: string): string {
  if (!/\/(fish|t?csh|bsd-csh|nu|xonsh|elvish|pwsh|rc|es)$/.test(shell)) return commandLine;
  return `/bin/sh -c 'eval "$(echo ${Buffer.from(commandLine).toString('base64')} | base64 -d)"'`;
}

/** What precedes the standard input of a script. */
export function sudoInput(token: string, root: RootAccess): string {
  return root.kind === 'sudo-with-password' ? `${root.password.reveal()}\n${stdinMarker(token)}\n` : '';
}

/** Returns the line that ends sudo's part of standard input. */
export function stdinMarker(token: string): string {
  return `${token}-stdin`;
}

/**
 * Returns the script of a held command. It is killed five seconds after its standard input ends, even if it never reads: this process has
 * ended then.
 */
export function heldScript(token: string, argv: readonly string[]): string {
  const endAll = 'kill -s TERM -- "-$PPID"';
  // Closing standard output passes the end of input on to the command.
  return `{ cat; exec >&-; sleep 5; ${endAll}; } 2>/dev/null | { (${quote(argv)}); ${exitMarker(token)}; ${endAll}; }`;
}

/** Returns a script that ends a process group: with TERM, and after two seconds with KILL. */
export function endGroupScript(group: number): string {
  const each = `i=0; while kill -s 0 -- -${group} && [ $i -lt 20 ]; do sleep 0.1; i=$((i+1)); done`;
  return `{ kill -s TERM -- -${group}; ${each}; kill -s KILL -- -${group}; } 2>/dev/null; true`;
}

export type Outcome =
  | { readonly kind: 'finished'; readonly result: RunResult }
  /** The script was not sent. */
  | { readonly kind: 'unsent'; readonly stderr: string }
  /** The script was sent but did not start: sudo failed, or the connection broke. */
  | { readonly kind: 'not-started'; readonly code: number; readonly stderr: string }
  /** The script started, but its exit status or the end of its output is missing. */
  | { readonly kind: 'cut-off'; readonly code: number; readonly stderr: string };

/** Printed by ssh's ProxyCommand if a session does not use the open connection: nothing was sent then. */
export function unsentMarker(token: string): string {
  return `${token}-unsent;`;
}

/** Returns the process group of a script, or undefined if it has not started. */
export function startedGroup(token: string, stderr: string): number | undefined {
  const digits = new RegExp(`${token}-start-(\\d+);`).exec(stderr)?.[1];
  return digits === undefined ? undefined : Number(digits);
}

/** Interprets the output of a session. `code`: exit status of ssh itself. `stdout`: of the script; undefined if it is not whole. */
export function readOutcome(token: string, code: number, stdout: string | undefined, stderr: string): Outcome {
  if (stderr.includes(unsentMarker(token))) return { kind: 'unsent', stderr };
  const start = new RegExp(`${token}-start-\\d+;`).exec(stderr);
  if (start === null) return { kind: 'not-started', code, stderr };
  const body = stderr.slice(start.index + start[0].length);
  const exit = new RegExp(`${token}-exit-(\\d+);`).exec(body);
  if (exit === null) return { kind: 'cut-off', code, stderr: body };
  const errors = body.slice(0, exit.index);
  if (stdout === undefined) return { kind: 'cut-off', code, stderr: errors };
  return { kind: 'finished', result: { code: Number(exit[1]), stdout, stderr: errors } };
}

/** Precedes the first byte of the script's standard output. */
export function startMarker(token: string): string {
  return `${token}-start;`;
}

/** Follows the last byte, which can arrive long after the exit status. Its control character is not in a listing of the command line. */
export function endMarker(token: string): string {
  return `\x1e${token}-end;`;
}

/** Whether the script has ended. Processes that it left behind may keep the session open. */
export function hasExitMarker(token: string, stderr: string): boolean {
  return new RegExp(`${token}-exit-\\d+;`).test(stderr);
}

function exitMarker(token: string): string {
  return `set -- $?; printf "\\036${token}-end;"; printf %s "${token}-exit-$1;" >&2`;
}

function sudo(root: RootAccess['kind']): readonly string[] {
  switch (root) {
    case 'root':
      return [];
    case 'sudo':
      return ['env', 'LC_ALL=C', 'sudo', '-k', '-n', '--'];
    case 'sudo-with-password':
      return ['env', 'LC_ALL=C', 'sudo', '-k', '-S', '-p', '', '--'];
  }
}
