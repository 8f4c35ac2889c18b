/** The versions of one object, and the difference between two moments. An apiserver decodes and decrypts them. */

import { Failure } from '../../model/failure.ts';
import { everyKey } from '../etcd-client.ts';
import { utc } from '../moment.ts';
import type { OpenArchive } from '../open-archive.ts';
import { changesOf } from '../open-archive.ts';
import { encode } from '../protobuf.ts';
import { type Reached, withMoment } from '../rebuild.ts';
import { withScratch } from '../scratch-etcd.ts';
import type { KeyChange } from '../segment.ts';
import { chainTo, periodsOf, wholeBackups } from '../timeline.ts';
import { type ObjectChange, objectChange, type Shown } from './difference.ts';
import { withPastApi } from './past-apiserver.ts';
import {
  type ApiObject,
  apiObject,
  apiPath,
  findResource,
  kindAndName,
  objectName,
  objectsOf,
  type Resource,
  resourcesOf,
  unknownKind,
} from './resources.ts';

export interface PastQuery extends Shown {
  readonly serviceSubnet: string;
  readonly namespace: string | undefined;
  readonly from: number;
  /** undefined: the newest state. */
  readonly to: number | undefined;
  readonly warn: (text: string) => void;
}

/** All objects of a moment, or those of a namespace. */
export function objectsAt(
  archive: OpenArchive,
  at: number | undefined,
  { serviceSubnet, namespace, warn }: Pick<PastQuery, 'serviceSubnet' | 'namespace' | 'warn'>,
  unreadable: Parameters<typeof objectsOf>[3],
): Promise<{ readonly resources: readonly Resource[]; readonly objects: readonly ApiObject[] }> {
  return withMoment(archive, at, (scratch, reached) =>
    withPastApi(archive, scratch, serviceSubnet, async ({ client }) => {
      if ((at ?? Date.now()) - reached.at > 30_000) warn(`this is the state of ${utc(reached.at)}: no later change was recorded by then`);
      const resources = await resourcesOf(client);
      return { resources, objects: await objectsOf(client, resources, namespace, unreadable) };
    }),
  );
}

export async function changesBetween(archive: OpenArchive, query: PastQuery): Promise<readonly ObjectChange[]> {
  const skipped = new Set<string>();
  const read = async (at: number | undefined) => {
    const { objects } = await objectsAt(archive, at, query, ({ name }, why) => {
      skipped.add(name);
      query.warn(`${name} are left out: ${why}`);
    });
    return new Map(objects.map((one) => [`${one.body.metadata.namespace ?? ''} ${objectName(one)}`, one]));
  };
  chainTo(archive.files, query.to);
  const [before, after] = [await read(query.from), await read(query.to)];
  if (before.size + after.size === 0)
    throw new Failure('ARCHIVE', `there was no namespace ${query.namespace} at either time`, {
      remedy: 'trivet past -- kubectl get namespaces',
    });
  const ids = [...new Map([...before, ...after])].flatMap(([id, { resource }]) => (skipped.has(resource.name) ? [] : id));
  return ids.sort().flatMap((id) => objectChange(before.get(id), after.get(id), query) ?? []);
}

export type LogEntry = ObjectChange & { readonly at: string; readonly revision: number };

const mostVersions = 500;

/** Oldest first. Throws ARCHIVE if the object did not exist in that time. */
export async function objectLog(archive: OpenArchive, wanted: string, query: PastQuery): Promise<readonly LogEntry[]> {
  const { kind, name } = kindAndName(wanted);
  const { from, to = Number.POSITIVE_INFINITY, namespace = 'default', warn } = query;
  const periods = periodsOf(archive.files).filter(({ base, end }) => end !== base && end.at >= from && base.at <= to);
  const entries: LogEntry[] = [];
  let previous: ApiObject | undefined;
  let isKnown = false;
  for (const [index, period] of periods.entries()) {
    if (previous !== undefined)
      warn(`the archive has a gap or a restore before ${utc(period.base.at)}: what changed in it is shown at that time`);
    const base = wholeBackups(archive.files).findLast(({ at, last }) => at <= from && last >= period.base.last) ?? period.base;
    const versions = new Map<string, KeyChange[]>();
    const definitions = new Map<string, KeyChange>();
    // Matches by name, as a kind does not determine its prefix: Nodes are under /registry/minions.
    const suffix = Buffer.from(`/${name}`).toString('latin1');
    for await (const found of changesOf(archive, { ...period, base }, to)) {
      const change = (): KeyChange => ({ ...found, value: found.value && new Uint8Array(found.value) });
      if (found.key.endsWith(suffix)) versions.set(found.key, [...(versions.get(found.key) ?? []).slice(-mostVersions), change()]);
      else if (
        found.value &&
        found.key.includes('/customresourcedefinitions/') &&
        !Buffer.from(found.value).includes('"deletionTimestamp":"')
      )
        definitions.set(found.key, change());
    }
    await withScratch(archive, base, undefined, async (scratch) => {
      // An apiserver takes seconds to start.
      const keys = Buffer.from(await scratch.etcd.call('KV/Range', encode({ ...everyKey, 8: 1 }), 600));
      if (versions.size === 0 && previous === undefined && !keys.includes(`/${name}`) && period !== periods.at(-1)) return;
      await scratch.write([...definitions.values()]);
      await withPastApi(archive, scratch, query.serviceSubnet, async ({ client }) => {
        const resource = findResource(await resourcesOf(client), kind);
        if (resource === undefined) return;
        isKnown = true;
        const look = async ({ at, revision }: Reached, counts: boolean): Promise<boolean> => {
          const body = await client.get(apiPath(resource, namespace, name));
          const present = body && apiObject(resource, body);
          const change = objectChange(previous, present, query);
          if (change !== undefined && counts && at >= from) entries.push({ at: utc(at), revision, ...change });
          const isOwn = previous?.body.metadata.resourceVersion !== present?.body.metadata.resourceVersion;
          previous = present;
          return isOwn;
        };
        await look({ at: base.at, revision: base.last }, index > 0);
        for (const changes of versions.values()) {
          for (const change of changes) {
            const isCut = change === changes[0] && changes.length > mostVersions;
            await scratch.write([change]);
            if ((await look(change, !isCut)) && isCut && change.at >= from)
              warn(`only the last ${mostVersions} changes are shown; for earlier ones: --to ${utc(change.at)}`);
          }
        }
      });
    });
  }
  if (periods.length === 0)
    throw new Failure('ARCHIVE', 'the archive has no changes in that time', { remedy: 'trivet backup list shows what it holds' });
  if (!isKnown) throw unknownKind(kind);
  if (entries.length > 0 || previous !== undefined) return entries;
  throw new Failure('ARCHIVE', `there was no ${wanted} in the namespace ${namespace} since ${utc(from)}`, {
    remedy: 'name another namespace with -n, or an earlier time with --from',
  });
}
