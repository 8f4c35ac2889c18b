/** The objects that were created or changed after a backup: a restore loses that. */

import * as z from 'zod';
import type { EtcdAccess } from '../../model/etcd-topology.ts';
import type { Fact } from '../../model/fact.ts';
import { etcdctl } from '../etcd/etcd-members.ts';

/** `deployments shop/web`. The newest first. Objects that were deleted since are not listed: the restore brings them back. */
export interface LostObjects {
  readonly created: readonly string[];
  readonly changed: readonly string[];
}

export const noObjects: LostObjects = { created: [], changed: [] };

/** Of the newest changes. An Event is an object too. */
const most = 5000;

/** `revision`: of the backup. Asks one member, which needs no quorum. Empty if it does not answer. */
export function lostObjects(access: EtcdAccess, revision: number): Fact<LostObjects> {
  const get = `get /registry/ --prefix --keys-only --consistency=s --sort-by=MODIFY --order=DESCEND --limit=${most} -w json`;
  return {
    name: `lost-objects ${revision}`,
    argv: ['sh', '-c', `${etcdctl(access)} --command-timeout=20s --dial-timeout=2s ${get}`],
    timeoutSeconds: 60,
    parse: ({ code, stdout }) => (code === 0 ? parseObjects(stdout, revision) : noObjects),
  };
}

const answer = z.object({
  kvs: z.array(z.object({ key: z.string(), create_revision: z.number(), mod_revision: z.number() })).default([]),
});

function parseObjects(stdout: string, revision: number): LostObjects {
  const objects = answer
    .parse(JSON.parse(stdout))
    .kvs.filter((entry) => entry.mod_revision > revision)
    .map((entry) => ({ name: nameOf(Buffer.from(entry.key, 'base64').toString()), isNew: entry.create_revision > revision }))
    .filter(({ name }) => !madeByControllers.test(name));
  const names = (isNew: boolean) => objects.filter((object) => object.isNew === isNew).map(({ name }) => name);
  return { created: names(true), changed: names(false) };
}

/** Controllers and kubelets write these all the time, and again after a restore. */
const madeByControllers =
  /^(events|leases|masterleases|peerserverleases|ranges|minions|csinodes|pods|replicasets|controllerrevisions|endpointslices|services\/endpoints) /;

/** `/registry/services/specs/shop/web` → `services shop/web`; `/registry/cert-manager.io/certificates/shop/tls` → `certificates.cert-manager.io shop/tls` */
function nameOf(key: string): string {
  const [, , first = '', second = '', ...rest] = key.split('/');
  if (first === 'services') return `${second === 'specs' ? 'services' : `services/${second}`} ${rest.join('/')}`;
  if (first.includes('.')) return `${second}.${first} ${rest.join('/')}`;
  return `${first} ${[second, ...rest].join('/')}`;
}
