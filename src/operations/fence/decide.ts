/** Decides what `trivet fence` does: it frees the pods and volumes of a node that is off. */

import { type Api, apiFor, list, nodeNamed } from '../../components/drain/cluster-objects.ts';
import { podsOn } from '../../components/drain/pods.ts';
import { endsWithFence, podsPath } from '../../components/node-fencing/fence-node.ts';
import type { PodObject } from '../../model/api-objects.ts';
import { chosenHost } from '../../model/chosen-hosts.ts';
import { nodes } from '../../model/cluster.ts';
import type { Fact } from '../../model/fact.ts';
import { Failure, unlessUnreadable } from '../../model/failure.ts';
import type { Host } from '../../model/host.ts';
import { listed } from '../../model/text.ts';
import { refuseLivingNodes } from '../guard/dead-hosts.ts';
import { type Guarded, guarded } from '../guard/guard.ts';
import { lockable, returning, surveyHosts } from '../maintenance/survey-hosts.ts';
import { fence } from './stages.ts';

export const decideFence = guarded(
  async (site, word: string, read): Promise<Guarded<Host>> => {
    const host = chosenHost(site.cluster, word);
    const { name } = host;
    const refusal = (why: string, remedy: string) =>
      new Failure('PREFLIGHT', `${name} ${why}; nothing was changed`, { host: name, remedy });
    if (!nodes(site.cluster).includes(host))
      throw refusal('runs no pods: it is neither a control-plane node nor a worker', 'trivet status shows the nodes');
    const states = await surveyHosts(site.cluster, [], read);
    const switchOff = `switch it off first: two writers destroy a volume. To move the pods of a node that works: trivet maintenance start ${name}`;
    if (states.has(host)) throw refusal('is running: it accepts logins', switchOff);
    const cluster = { ...site.cluster, skipped: site.cluster.hosts.filter((one) => !states.has(one)) };
    const peers = [...states.keys()].slice(0, 16);
    const answers = await Promise.all(peers.map((peer) => unlessUnreadable(read(peer, answersFrom(host)))));
    const reaching = peers.filter((_, index) => answers[index]).map((peer) => peer.name);
    if (reaching.length > 0) throw refusal(`is not off: it answers ${listed(reaching, 5)}`, switchOff);
    if (!answers.includes(false)) throw refusal('may be running: no other host could probe it', 'check the other hosts: trivet doctor');
    const api = await apiFor({ cluster, host, read });
    if ((await nodeNamed(api, name)) === undefined) throw refusal('is not a node of the cluster', 'trivet status shows the nodes');
    await refuseLivingNodes(site, cluster, [{ host, state: 'unreachable', drainSeconds: 0 }], read);
    const destroys = await lostWith(api, name);
    return { cluster, operation: fence(host), outcome: host, exempt: returning, lockOn: lockable(cluster, states), destroys };
  },
  { duringMaintenance: true },
);

async function lostWith(api: Api, name: string): Promise<readonly string[]> {
  const [objects, pods] = await Promise.all([list<PodObject>(api, podsPath(name)), podsOn(api, [name])]);
  const ending = new Set(objects.filter(endsWithFence).map(({ metadata }) => metadata.uid));
  return pods
    .filter(({ uid, ended, controller }) => ending.has(uid) && (!ended || controller === undefined))
    .flatMap(({ id, controller, lasts, emptyDirs }) => [
      ...(controller === undefined
        ? [`the pod ${id}: no controller starts it again`]
        : lasts
          ? []
          : [`the unfinished work of the pod ${id}`]),
      ...(emptyDirs.length === 0 ? [] : [`the emptyDir data of the pod ${id}: ${emptyDirs.join(', ')}`]),
    ]);
}

/** A refusal is an answer too. undefined: the host could not try. */
function answersFrom({ internalAddress, ssh }: Host): Fact<boolean | undefined> {
  const script =
    'for port in 10250 "$2"; do LC_ALL=C timeout 2 bash -c \': < "/dev/tcp/$0/$1" && echo answers\' "$1" "$port" 2>&1 || echo "status $?" & done; wait';
  return {
    name: `answers ${internalAddress}`,
    argv: ['sh', '-c', script, 'host-answers', internalAddress, String(ssh.port)],
    parse: ({ stdout }) => (/^answers$|Connection refused/m.test(stdout) ? true : /^status (1|124)$/m.test(stdout) ? false : undefined),
  };
}
