/** The objects that were created or changed after a backup: a restore loses that. */

import type { RunResult } from '../../model/connection.ts';
import type { Fact } from '../../model/fact.ts';
import { lastLine } from '../../model/text.ts';
import { shellProgram } from '../shell-program.ts';

/** `deployments shop/web`. The newest first. Objects that were deleted since are not listed: the restore brings them back. */
export interface LostObjects {
  readonly created: readonly string[];
  readonly changed: readonly string[];
  /** Names of the nodes that joined since. Absent: none. */
  readonly nodes?: readonly string[];
  /** Why objects are missing in these lists. Absent: none is. */
  readonly incomplete?: string;
}

export const noObjects: LostObjects = { created: [], changed: [] };

/** A restore records the lists on every host. */
const most = 5000;

const seconds = 120;

/** Controllers and kubelets write these all the time, and again after a restore. */
const madeByControllers = [
  ...['events', 'leases', 'masterleases', 'peerserverleases', 'ranges', 'csinodes', 'pods', 'replicasets', 'controllerrevisions'],
  ...['endpointslices', 'services/endpoints'],
];

/** `etcdctl`: the command for one member, which needs no quorum. `revision`: of the backup. `page`: keys in each request. */
export function lostObjects(etcdctl: string, revision: number, page = 500): Fact<LostObjects> {
  // The ranges between those prefixes; 0 is the character after the slash.
  const skipped = madeByControllers.flatMap((kind) => [`/registry/${kind}/`, `/registry/${kind}0`]).toSorted();
  const program = shellProgram('components/backup/lost-objects.sh', { etcdctl, revision, seconds, page });
  return {
    name: `lost-objects ${revision}`,
    argv: ['sh', '-c', program, 'lost-objects', '/registry/', ...skipped, '/registry0'],
    timeoutSeconds: seconds + 60,
    slow: true,
    parse: (result) => parseObjects(result, revision),
  };
}

function parseObjects({ stdout, stderr }: RunResult, revision: number): LostObjects {
  const entries = [...stdout.matchAll(/^(\d+) (\d+) "(.*)"$/gm)].map(([, created, changed, key = '']) => ({
    name: nameOf(key),
    isNew: Number(created) > revision,
    changed: Number(changed),
  }));
  // Pages overlap.
  const all = [...new Map(entries.map((entry) => [entry.name, entry])).values()].toSorted((one, other) => other.changed - one.changed);
  const objects = all.filter(({ name }) => !name.startsWith(node));
  const nodes = all.flatMap(({ name, isNew }) => (isNew && name.startsWith(node) ? [name.slice(node.length)] : []));
  const names = (isNew: boolean) => objects.slice(0, most).flatMap((object) => (object.isNew === isNew ? [object.name] : []));
  const cut = objects.length > most ? `these are the newest ${most} of ${objects.length} objects` : undefined;
  const incomplete = /^complete$/m.test(stdout) ? cut : lastLine(stderr) || 'etcd did not answer';
  return { created: names(true), changed: names(false), ...(nodes.length > 0 && { nodes }), ...(incomplete && { incomplete }) };
}

const node = 'minions ';

/** `/registry/services/specs/shop/web` → `services shop/web`; `/registry/cert-manager.io/certificates/shop/tls` → `certificates.cert-manager.io shop/tls` */
function nameOf(key: string): string {
  const [, , first = '', second = '', ...rest] = key.split('/');
  if (first === 'services') return `${second === 'specs' ? 'services' : `services/${second}`} ${rest.join('/')}`;
  if (first.includes('.')) return `${second}.${first} ${rest.join('/')}`;
  return `${first} ${[second, ...rest].join('/')}`;
}
