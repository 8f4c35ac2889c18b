/** Renders the files that trivet up would write on one host, with assumptions for facts that cannot be read. */

import { ownFiles } from '../../components/hooks/hooks.ts';
import type { Cluster } from '../../model/cluster.ts';
import type { Fact, ReadFact } from '../../model/fact.ts';
import { unlessUnreadable } from '../../model/failure.ts';
import type { Host } from '../../model/host.ts';
import type { Operation } from '../../model/operation.ts';
import { hostsOfPhase, type Phase } from '../../model/phase.ts';
import { reveal } from '../../model/secret.ts';
import type { Step } from '../../model/step.ts';
import { assumeResult, assumption, withoutSecrets } from './assumed-facts.ts';

export interface RenderedFile {
  readonly phase: string;
  readonly path: string;
  /** Four octal digits; undefined for a block in a shared file. */
  readonly mode: string | undefined;
  readonly owner: string | undefined;
  /** Name of the block, if trivet writes only a part of the file. */
  readonly block: string | undefined;
  /** Removed before the phase ends. */
  readonly temporary: boolean;
  /** With «secret» in place of each secret. */
  readonly content: string;
}

export interface RenderedHost {
  readonly host: string;
  /** Assumptions in place of facts that could not be read, by phase. */
  readonly assumptions: readonly { readonly phase: string; readonly text: string }[];
  readonly files: readonly RenderedFile[];
}

export interface RenderInput {
  readonly operation: Operation;
  readonly cluster: Cluster;
  readonly host: Host;
  /** Reads facts from hosts; undefined: offline. An assumption replaces a fact that fails. */
  readonly readFact: ReadFact | undefined;
}

/** Renders for hosts on which nothing is installed yet. The same facts give the same files. */
export async function renderHost({ operation, cluster, host, readFact }: RenderInput): Promise<RenderedHost> {
  const files: RenderedFile[] = [];
  const assumptions: { readonly phase: string; readonly text: string }[] = [];
  for (const phase of operation.stages
    .flatMap(({ phases }) => phases)
    .filter((candidate) => hostsOfPhase(candidate, cluster).includes(host))) {
    const { read, assumed } = reader(cluster, host, readFact);
    const steps = await phase.plan({ cluster, host, read });
    const removed = new Set(steps.flatMap(({ action }) => (action.kind === 'remove' ? [action.path] : [])));
    const rendered = steps.flatMap((step) => fileOf(phase, step, removed));
    files.push(...rendered);
    if (rendered.length === 0) continue;
    assumptions.push(
      ...[...Map.groupBy(assumed, ({ text }) => text)].map(([text, same]) => ({
        phase: phase.name,
        text: `${[...new Set(same.map(({ about }) => about))].sort().join(', ')}: ${text}`,
      })),
    );
  }
  return { host: host.name, assumptions, files };
}

/** Reads facts about the host itself, and assumes the progress of the installation. */
function reader(cluster: Cluster, rendered: Host, readFact: ReadFact | undefined) {
  const [first] = cluster.hosts.filter((host) => host.roles.includes('master'));
  const assumed: { readonly about: string; readonly text: string }[] = [];
  const read = async <T>(host: Host, fact: Fact<T>): Promise<T> => {
    const text = assumption(host, fact.name);
    const real = async (from: ReadFact) => ({ value: fact.instead ?? (await from(host, fact)) });
    const result = text === undefined || readFact === undefined ? undefined : await unlessUnreadable(real(readFact));
    if (result !== undefined) return result.value;
    if (text !== undefined) assumed.push({ about: host.name, text });
    const assumedResult = assumeResult(cluster, host, fact.name, rendered !== first);
    if (assumedResult === undefined && fact.instead !== undefined) return fact.instead;
    return fact.parse(assumedResult ?? { code: 1, stdout: '', stderr: '' });
  };
  return { read, assumed };
}

function fileOf(phase: Phase, { action }: Step, removed: ReadonlySet<string>): readonly RenderedFile[] {
  if (action.kind === 'block') {
    const { path, name, content } = action;
    return [{ phase: phase.name, path, mode: undefined, owner: undefined, block: name, temporary: false, content }];
  }
  if (action.kind === 'upload' && phase === ownFiles) {
    const [mode, content] = [action.mode.toString(8).padStart(4, '0'), `(a copy of ${action.source})\n`];
    return [{ phase: phase.name, path: action.path, mode, owner: 'root:root', block: undefined, temporary: false, content }];
  }
  if (action.kind !== 'file') return [];
  const { path, owner } = action;
  const temporary = removed.has(path);
  const text = reveal(action.content);
  // If the text contains only placeholders for secrets, hide just these; otherwise hide all of it.
  const content = withoutSecrets(text) ?? (typeof action.content === 'string' ? text : '«secret»\n');
  return [{ phase: phase.name, path, mode: action.mode.toString(8).padStart(4, '0'), owner, block: undefined, temporary, content }];
}
