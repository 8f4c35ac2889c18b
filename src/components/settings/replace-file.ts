/** A step that replaces a configuration file of a running component, and restores the former one if the component does not run with it. */

import { createHash } from 'node:crypto';
import { type FieldChange, restarting } from '../../model/change.ts';
import { type Cluster, masters, reachableHosts } from '../../model/cluster.ts';
import type { Fact, ReadFact } from '../../model/fact.ts';
import { Failure } from '../../model/failure.ts';
import type { Host } from '../../model/host.ts';
import type { Step } from '../../model/step.ts';
import { shellFunctions, shellProgram } from '../shell-program.ts';

export interface NewFile {
  /** The kubelet, or a static pod of the control plane. */
  readonly component: string;
  readonly path: string;
  readonly content: string;
  /** Moves to another host when the component ends. */
  readonly vip?: string;
}

export interface ReplaceFileInput extends NewFile {
  readonly id: string;
  /** For people: what differs. */
  readonly changes: readonly string[];
  /** The same with both values. */
  readonly fields?: readonly FieldChange[];
  /** Default: what differs. */
  readonly title?: string;
  /** Default: what to correct in the cluster file. */
  readonly hint?: string;
}

/** Both files, the new one and the restored one, get three minutes; with a large etcd up to 13 (start_seconds in restarts.sh). */
export const replaceSeconds = 1800;

export function replaceFileStep(host: Host, { id, changes, fields, title, hint, ...file }: ReplaceFileInput): Step {
  const { component, content } = file;
  const changed = changes.length === 0 ? `complete the change of ${component}` : `change ${component}: ${changes.join(', ')}`;
  return {
    id,
    host: host.name,
    title: title ?? changed,
    effects: { ...restarting(component), changes: fields?.length ? [{ verb: 'change', object: component, fields }] : [] },
    action: {
      kind: 'command',
      argv: ['sh', '-c', replaceProgram(host, file)],
      stdin: content,
      check: areReplaced([file]),
      timeoutSeconds: replaceSeconds,
      once: true,
      hint: hint ?? 'correct spec.kubernetes in the cluster file and run trivet up again',
    },
  };
}

/** A program for sh, which reads the new file from its standard input. */
export function replaceProgram({ internalAddress }: Host, { component, path, vip }: Omit<NewFile, 'content'>): string {
  return shellProgram('components/settings/replace-file.sh', { component, file: path, address: internalAddress, ...(vip && { vip }) });
}

/** Returns argv that exits 0 if the components run with these files. */
export function areReplaced(files: readonly NewFile[]): readonly string[] {
  return [
    'sh',
    '-c',
    `${shellFunctions('settings/running-manifest.sh')}
while [ $# -gt 0 ]; do
  test ! -e "$1" && test "$(sha256sum < "$2")" = "$3  -" || exit 1
  [ "$4" = kubelet ] || { refuse_copies "$4" "$2" && ! lags "$4" "$2"; } || exit 1
  shift 4
done`,
    'replaced',
    ...files.flatMap(({ component, path, content }) => {
      const slash = path.lastIndexOf('/');
      const former = `${path.slice(0, slash)}/.${path.slice(slash + 1)}.trivet-former`;
      return [former, path, createHash('sha256').update(content).digest('hex'), component];
    }),
  ];
}

/** Throws PREFLIGHT if a copy shadows one of these manifests on any control-plane node: before the first one changes. */
export async function refuseCopies(cluster: Cluster, files: readonly NewFile[], read: ReadFact): Promise<void> {
  const reads = files
    .filter(({ component }) => component !== 'kubelet')
    .flatMap((file) => reachableHosts(cluster, masters(cluster)).map(async (host) => ({ host, copy: await read(host, copyOf(file)) })));
  const findings = (await Promise.all(reads)).flatMap(({ host, copy }) => (copy === '' ? [] : [`${host.name}: ${copy}`]));
  if (findings.length === 0) return;
  throw new Failure('PREFLIGHT', 'a copy of a manifest would hide the change', {
    findings,
    remedy: 'move the copy away on that host, and run the same command again',
  });
}

function copyOf({ component, path }: NewFile): Fact<string> {
  return {
    name: `manifest-copy ${component}`,
    argv: ['sh', '-c', `${shellFunctions('settings/running-manifest.sh')}refuse_copies "$@"`, 'manifest-copy', component, path],
    parse: ({ stdout }) => stdout.trim(),
  };
}
