/** Builds the argv of all ssh processes: the master that opens a connection, and the sessions over it. */

import { loginArguments } from '../local/ssh-login.ts';
import type { Host } from '../model/host.ts';
import { unsentMarker } from './remote-script.ts';

export interface MasterArgv {
  readonly host: Host;
  /** Command prefix that enters a network namespace. */
  readonly prefix: readonly string[];
  readonly socket: string;
  /** Whether an askpass program provides a password. */
  readonly password: boolean;
  readonly remote: string;
  /** OpenSSH before 8.7. */
  readonly oldClient: boolean;
  /** Puts AES-GCM first among OpenSSH's default ciphers: with the processor's help, an upload takes far less CPU time than with ChaCha20. */
  readonly prefersAes?: boolean;
}

/** Timeout for the TCP connection and the key exchange, for which a busy host needs seconds. */
export const connectTimeoutSeconds = 15;

/** Opens a connection for the sessions. The user's ssh_config applies to all options that are not set here. */
export function masterArgv({ host, prefix, socket, password, remote, oldClient, prefersAes }: MasterArgv): readonly string[] {
  const options = [
    'ControlMaster=yes',
    `ControlPath=${socket}`,
    'ControlPersist=no',
    `ConnectTimeout=${connectTimeoutSeconds}`,
    'ConnectionAttempts=1',
    'ServerAliveInterval=5',
    'ServerAliveCountMax=3',
    'StrictHostKeyChecking=accept-new',
    'UpdateHostKeys=no',
    `BatchMode=${password ? 'no' : 'yes'}`,
    'NumberOfPasswordPrompts=1',
    'LogLevel=ERROR',
    'RemoteCommand=none',
    // Not IgnoreUnknown, which would override that of the user's ssh_config.
    ...(oldClient ? [] : ['SessionType=default', 'ForkAfterAuthentication=no', 'StdinNull=no']),
    ...(prefersAes && !oldClient ? ['Ciphers=^aes256-gcm@openssh.com'] : []),
    'ClearAllForwardings=yes',
    'ForwardAgent=no',
    'ForwardX11=no',
    'EscapeChar=none',
  ];
  return [...prefix, 'ssh', ...options.flatMap((option) => ['-o', option]), '-T', ...loginArguments(host), '--', host.address, remote];
}

/** Starts a session over an open connection. */
export function sessionArgv(socket: string, token: string, remote: string): readonly string[] {
  return [...throughSocket(socket, token), '-T', '--', 'machine', remote];
}

/** Connects standard input and output to a TCP connection from the host. */
export function tunnelArgv(
  socket: string,
  token: string,
  { address, port }: { readonly address: string; readonly port: number },
): readonly string[] {
  return [...throughSocket(socket, token), '-W', `${address}:${port}`, '--', 'machine'];
}

/** Without the open connection, ssh would open its own: the ProxyCommand prevents and reports that. */
function throughSocket(socket: string, token: string): readonly string[] {
  // The inner shell keeps standard output open until the marker is printed: when it is closed, ssh kills the command.
  const proxy = `ProxyCommand=sh -c 'echo "${unsentMarker(token)}" >&2; exit 1'`;
  const options = ['ControlMaster=no', `ControlPath=${socket}`, proxy, 'BatchMode=yes', 'LogLevel=ERROR', 'EscapeChar=none'];
  return ['ssh', '-F', 'none', ...options.flatMap((option) => ['-o', option])];
}
