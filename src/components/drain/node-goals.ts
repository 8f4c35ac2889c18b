/** What a drain wants of a node. Each goal looks at the cluster once, and returns what is lacking. */

import type { KubeNode } from '../../model/api-objects.ts';
import { Failure } from '../../model/failure.ts';
import { type Api, nodeNamed, write } from './cluster-objects.ts';
import { hasCondition } from './objects.ts';
import { podsOn } from './pods.ts';
import { noteKey } from './workloads.ts';

export interface Asked {
  readonly api: Api;
  readonly name: string;
  /** The annotation of a node that trivet has cordoned. */
  readonly mark: string;
  /** Also asks for what is lacking. */
  readonly acts: boolean;
}

/** undefined: it is reached. Throws without an answer, which is neither yes nor no. */
export type Goal = (asked: Asked) => Promise<string | undefined>;

/** The cordon of the node's owner stays theirs. Only maintenance marks such a node, as kept. */
export const cordoned: Goal = async (asked) => {
  const { spec, metadata } = await nodeOf(asked);
  const { mark } = asked;
  if (spec?.unschedulable && (!mark.endsWith('/maintenance') || metadata.annotations?.[mark])) return undefined;
  return patched(asked, { [mark]: spec?.unschedulable ? 'kept' : 'cordoned' }, { unschedulable: true });
};

/** The node is Ready, with this kubelet if a version is given, and trivet's cordon is gone. */
export function uncordoned(version?: string): Goal {
  return async (asked) => {
    const node = await nodeOf(asked);
    if (!hasCondition(node, 'Ready') || (version !== undefined && node.status?.nodeInfo?.kubeletVersion !== version))
      return `${asked.name} is not Ready${version === undefined ? '' : ` with ${version}`}`;
    return unmarked(asked, node);
  };
}

/** trivet's cordon is gone. */
export async function unmarked(asked: Asked, node?: KubeNode): Promise<string | undefined> {
  const marked = (node ?? (await nodeOf(asked))).metadata.annotations?.[asked.mark];
  return marked ? patched(asked, { [asked.mark]: null }, marked === 'kept' ? {} : { unschedulable: null }) : undefined;
}

/** The node has this note of its workloads; if that is empty, none. */
export function noted(text: string): Goal {
  return async (asked) =>
    ((await nodeOf(asked)).metadata.annotations?.[noteKey] ?? '') === text ? undefined : patched(asked, { [noteKey]: text || null });
}

export function detached(volumes: readonly string[]): Goal {
  return async (asked) => {
    const attached = (await nodeOf(asked)).status?.volumesAttached?.find(({ name }) => volumes.includes(name));
    return attached && `${attached.name} is attached`;
  };
}

/** The node is Ready in that boot; these pods have started since that time, and are ready. */
export function returned(boot: string, since: string, uids: readonly string[]): Goal {
  return async (asked) => {
    const node = await nodeOf(asked);
    if (!hasCondition(node, 'Ready') || node.status?.nodeInfo?.bootID !== boot) return `${asked.name} is not Ready`;
    const late = (await podsOn(asked.api, [asked.name])).find(
      ({ uid, ready, startedAt }) => uids.includes(uid) && (!ready || startedAt < since),
    );
    return late && `the pod ${late.id} is not ready`;
  };
}

async function nodeOf({ api, name }: Asked): Promise<KubeNode> {
  const node = await nodeNamed(api, name);
  if (node === undefined) throw new Failure('KUBERNETES', `there is no node ${name}`);
  return node;
}

/** In one request, so that no interruption leaves a cordon without its mark. */
async function patched({ api, name, acts }: Asked, annotations: object, spec: object = {}): Promise<string | undefined> {
  return acts ? write(api, 'PATCH', `/api/v1/nodes/${name}`, { metadata: { annotations }, spec }) : 'it is not requested yet';
}
