/** Steps of schemes: write a file, run a unit, and remove either. */

import { hash } from 'node:crypto';
import type { Host } from '../model/host.ts';
import type { Step } from '../model/step.ts';
import { undoUser } from './undo.ts';

export interface FileOptions {
  readonly mode?: number;
  /** Unit to restart or reload when the file changes. */
  readonly restarts?: string;
}

/** The default mode is 0644. */
export function fileStep(host: Host, id: string, path: string, content: string, { mode = 0o644, restarts }: FileOptions): Step {
  return {
    id: `endpoint/${id}`,
    host: host.name,
    title: `write ${path}`,
    action: { kind: 'file', path, content, mode, owner: 'root:root', ...(restarts === undefined ? {} : { restarts }) },
  };
}

export function serviceStep(host: Host, unit: string, title: string, reload: { readonly reloads?: true } = {}): Step {
  return {
    id: `endpoint/${unit.replace('.service', '')}`,
    host: host.name,
    title,
    action: { kind: 'service', unit, enabled: true, active: true, ...reload },
  };
}

/** Changes nothing if the unit does not exist. */
export function stoppedStep(host: Host, unit: string, title: string): Step {
  return {
    id: `endpoint/no-${unit.replace('.service', '')}`,
    host: host.name,
    title,
    action: { kind: 'service', unit, enabled: false, active: false },
  };
}

/** The same steps for another phase. */
export function stepsOf(phase: string, steps: readonly Step[]): readonly Step[] {
  return steps.map((step) => ({ ...step, id: step.id.replace(/^[^/]*/, phase) }));
}

export function removeStep(host: Host, id: string, path: string): Step {
  return { id: `endpoint/${id}`, host: host.name, title: `remove ${path}`, action: { kind: 'remove', path } };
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
