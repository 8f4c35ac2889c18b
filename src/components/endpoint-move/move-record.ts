/** The record of a move on control-plane nodes: as long as it exists, the move can be continued and rolled back, from any computer. */

import * as z from 'zod';
import { type Cluster, masters } from '../../model/cluster.ts';
import type { SchemeOptions } from '../../model/cluster-spec.ts';
import type { ReadFact } from '../../model/fact.ts';
import type { Host, Ssh } from '../../model/host.ts';
import { isRecord } from '../../model/json.ts';
import type { Phase } from '../../model/phase.ts';
import { leftEndpointPath, moveRecordPath } from '../../model/receipt.ts';
import { type RecordDefinition, recordFact, recordText } from '../../model/stored-format.ts';
import { fileStep, removeStep } from '../steps.ts';
import { type EndpointLayout, type EndpointMove, type RecordedLayout, type Route, reversed } from './endpoint-move.ts';

export interface MoveRecord {
  readonly former: RecordedLayout;
  readonly next: RecordedLayout;
  /** As seen from `former` towards `next`. Absent: this is the only leg. */
  readonly route?: Route;
  /** The operator wants both endpoints until `trivet endpoint retire`. */
  readonly keepsFormer?: true;
  /** The latest command was a rollback. */
  readonly back?: true;
  /** The previous leg is complete, and this one has changed nothing yet. */
  readonly pending?: true;
  /** The cluster file of the latest command, without credentials: `trivet adopt` gives it to an operator who has lost theirs. Absent: not known. */
  readonly file?: string;
  /** Load balancer hosts of either scheme. */
  readonly balancers: readonly (Pick<Host, 'name' | 'address' | 'internalAddress'> & { readonly ssh?: Pick<Ssh, 'user' | 'port'> })[];
}

const layout = z.object({
  schemeOptions: z.custom<SchemeOptions>((options) => isRecord(options) && typeof options.kind === 'string'),
  endpoint: z.object({ domain: z.string(), address: z.string(), port: z.number(), extraSans: z.array(z.string()) }),
  server: z.string(),
});
const flag = z.literal(true).exactOptional();
const ssh = z.object({ user: z.string(), port: z.number() }).exactOptional();

export const storedMove: RecordDefinition<MoveRecord> = {
  place: moveRecordPath,
  purpose: 'both endpoints of a move that is under way, or whose former endpoint is kept',
  version: 1,
  schema: z.object({
    former: layout,
    next: layout,
    route: z.object({ behind: z.array(layout), ahead: z.array(layout) }).exactOptional(),
    keepsFormer: flag,
    back: flag,
    pending: flag,
    file: z.string().exactOptional(),
    balancers: z.array(z.object({ name: z.string(), address: z.string(), internalAddress: z.string(), ssh })),
  }),
  remedy: 'copy the file from another control-plane node; then: trivet endpoint move',
};

export const storedLeftEndpoint: RecordDefinition<RecordedLayout> = {
  place: leftEndpointPath,
  purpose: 'the endpoint that the last move has left, so that an outdated cluster file does not move it back',
  version: 1,
  schema: layout,
  remedy: 'copy the file from another control-plane node, or delete it',
};

/** undefined: no move is under way. */
export const moveRecord = recordFact('endpoint-move-record', storedMove);

/** The endpoint that the last move or rollback has left. undefined: there has been none. */
export const leftEndpoint = recordFact('left-endpoint', storedLeftEndpoint);

/** The record of the first control-plane node that has one. All must answer. */
export async function recordedMove(cluster: Cluster, read: ReadFact): Promise<MoveRecord | undefined> {
  return (await Promise.all(masters(cluster).map((host) => read(host, moveRecord)))).find((record) => record !== undefined);
}

/** Where the whole move began, which is where a rollback leads, and where it ends. */
export function endsOf({ former, next, route }: MoveRecord): { readonly origin: RecordedLayout; readonly goal: RecordedLayout } {
  return { origin: route?.behind.at(-1) ?? former, goal: route?.ahead.at(-1) ?? next };
}

export function recorded({ schemeOptions, endpoint }: EndpointLayout, server: string): RecordedLayout {
  return { schemeOptions, endpoint, server };
}

/** With the credentials of `first`, a control-plane node: the record has none. trivet set them up, also in an adopted cluster. */
export function recordedBalancers(record: MoveRecord | undefined, first: Host): readonly Host[] {
  const { adopted: _, ...reached } = first;
  return (record?.balancers ?? []).map((balancer) => ({
    ...reached,
    ...balancer,
    ssh: { ...first.ssh, ...balancer.ssh },
    roles: ['lb'],
    labels: {},
    taints: [],
    interface: undefined,
  }));
}

export function recordMove(move: EndpointMove, { keepsFormer }: { readonly keepsFormer: boolean }): Phase {
  const { from, to, servers, route } = move;
  const leg = { former: recorded(from, servers.from), next: recorded(to, servers.to), ...(route && { route }) };
  return writeRecord(move, { ...leg, ...(keepsFormer && { keepsFormer }) }, 'record-move', 'record both endpoints, for a rollback');
}

/** The last phase. Between two legs the record is replaced, not removed: there is no moment without a way on and a way back. */
export function completeLeg(move: EndpointMove): Phase {
  const { from, to, servers, route } = move;
  const [next, ...ahead] = route?.ahead ?? [];
  if (route === undefined || next === undefined) return forgetMove(route?.behind.at(-1) ?? recorded(from, servers.from));
  const leg = { former: recorded(to, servers.to), next, route: { behind: [recorded(from, servers.from), ...route.behind], ahead } };
  return writeRecord({ ...move, former: [] }, { ...leg, pending: true }, 'record-next-move', 'record the next endpoint');
}

/** `leg`: in the direction of the move, which the record of a rollback does not follow. */
function writeRecord(move: EndpointMove, leg: Omit<MoveRecord, 'file' | 'balancers'>, name: string, summary: string): Phase {
  const { back, members, former, silent = [] } = move;
  const sides = back ? { former: leg.next, next: leg.former, back, ...(leg.route && { route: reversed(leg.route) }) } : leg;
  return {
    name,
    summary,
    usualSeconds: 1,
    hosts: (cluster) => masters(cluster).filter((host) => members.includes(host.name)),
    adopted: true,
    plan: async ({ cluster, host }) => {
      const balancers = [...cluster.hosts.filter(({ roles }) => roles.includes('lb')), ...former, ...silent];
      const file = cluster.keptFile === undefined ? {} : { file: cluster.keptFile };
      const record: MoveRecord = { ...sides, ...file, balancers: balancers.map(addressesOf).toSorted(byName) };
      return [fileStep(host, `${name}/file`, moveRecordPath, recordText(record), { mode: 0o600 })];
    },
  };
}

const addressesOf = ({ name, address, internalAddress, ssh: { user, port } }: Host) => ({
  name,
  address,
  internalAddress,
  ssh: { user, port },
});
const byName = (one: { readonly name: string }, other: { readonly name: string }) => one.name.localeCompare(other.name);

/** From then on `up` and the other commands that change the cluster work again. */
function forgetMove(left: RecordedLayout): Phase {
  return {
    name: 'forget-move',
    summary: 'the move is complete',
    usualSeconds: 1,
    hosts: masters,
    adopted: true,
    plan: async ({ host }) => [
      fileStep(host, 'forget-move/left', leftEndpointPath, recordText(left), { mode: 0o600 }),
      removeStep(host, 'forget-move/file', moveRecordPath),
    ],
  };
}
