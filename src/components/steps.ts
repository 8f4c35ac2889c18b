/** The usual steps: write a file, run a unit, and remove either. */

import { hash } from 'node:crypto';
import type { Host } from '../model/host.ts';
import type { Secret } from '../model/secret.ts';
import type { Action, ServiceAction, Step } from '../model/step.ts';
import { undoUser } from './undo.ts';

export type MakeStep = (id: string, title: string, action: Action) => Step;

/** Makes the steps `PHASE/ID` of one host. */
export function stepOf(host: Host, phase: string): MakeStep {
  return (id, title, action) => ({ id: `${phase}/${id}`, host: host.name, title, action });
}

interface FileOptions {
  readonly title?: string | undefined;
  /** Default 0644. */
  readonly mode?: number;
  /** Unit to restart or reload when the file changes. */
  readonly restarts?: string | undefined;
}

export function fileStep(host: Host, id: string, path: string, content: string | Secret, options: FileOptions = {}): Step {
  const { title = `write ${path}`, mode = 0o644, restarts } = options;
  return { id, host: host.name, title, action: { kind: 'file', path, content, mode, owner: 'root:root', ...(restarts && { restarts }) } };
}

/** Writes the file of a unit, which restarts when that changes. */
export function unitStep(host: Host, id: string, unit: string, content: string): Step {
  return fileStep(host, id, `/etc/systemd/system/${unit}`, content, { restarts: unit });
}

/** By default, the unit runs now and at every boot. */
export function serviceStep(host: Host, id: string, unit: string, title: string, state: Partial<ServiceAction> = {}): Step {
  return { id, host: host.name, title, action: { kind: 'service', unit, enabled: true, active: true, ...state } };
}

/** Changes nothing if the unit does not exist. */
export function stoppedStep(host: Host, id: string, unit: string, title = `stop ${unit}`): Step {
  return serviceStep(host, id, unit, title, { enabled: false, active: false });
}

export function removeStep(host: Host, id: string, path: string, title = `remove ${path}`): Step {
  return { id, host: host.name, title, action: { kind: 'remove', path } };
}

export function userStep(host: Host, id: string, user: string, home: string): Step {
  const argv = ['useradd', '--system', '--user-group', '--no-create-home', '--home-dir', home, '--shell', '/usr/sbin/nologin', user];
  return {
    id,
    host: host.name,
    title: `create the system user ${user}`,
    action: { kind: 'command', argv, check: ['getent', 'passwd', user], timeoutSeconds: 60 },
    undo: undoUser(user),
  };
}

export function hasContent(path: string, content: string): readonly string[] {
  return ['sh', '-c', 'test "$(sha256sum < "$1")" = "$2  -"', 'has-content', path, hash('sha256', content)];
}

/** Writes a file for root alone, which no receipt has and no reset removes. */
export function lastingFile(path: string, stdin: string): Step['action'] {
  const script = 'umask 077 && mkdir -p "$(dirname "$1")" && cat > "$1.new" && sync "$1.new" && mv -f "$1.new" "$1"';
  return { kind: 'command', argv: ['sh', '-c', script, 'write-file', path], stdin, check: hasContent(path, stdin), timeoutSeconds: 60 };
}

/** For the ExecStart of a oneshot, which may have no Restart= before systemd 244. */
export function retried(command: string): string {
  return `/bin/sh -c 'for attempt in 1 2 3 4 5 6 7 8 9 10; do ${command} && exit; sleep 1; done; exit 1'`;
}
