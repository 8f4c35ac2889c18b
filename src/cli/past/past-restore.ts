/** Implements trivet past restore. It only creates objects, so it needs no lock. */

import { once } from 'node:events';
import { createServer } from 'node:net';
import { pipeline } from 'node:stream';
import { bringBack } from '../../archive/past/bring-back.ts';
import { objectsAt } from '../../archive/past/history.ts';
import { claimsOf, planReturn, type ReturnPlan } from '../../archive/past/plan-return.ts';
import {
  type ApiObject,
  findResource,
  kindAndName,
  objectName,
  objectsOf,
  type Resource,
  unknownKind,
} from '../../archive/past/resources.ts';
import { clusterTraces } from '../../components/host/cluster-traces.ts';
import { type KubernetesClient, kubernetesClient } from '../../kubernetes/client.ts';
import { readKubeconfig } from '../../kubernetes/kubeconfig.ts';
import { masters } from '../../model/cluster.ts';
import { Failure } from '../../model/failure.ts';
import { quote } from '../../model/quote.ts';
import { plural } from '../../model/text.ts';
import { momentFlag } from '../backup/with-storage.ts';
import type { RunOptions } from '../change-cluster.ts';
import { findControlPlaneNode } from '../find-control-plane-node.ts';
import { isForPrograms, printResult, printWarning } from '../print-result.ts';
import { confirm } from '../prompt.ts';
import { type Session, withCluster } from '../with-cluster.ts';
import { type PastOptions, pastSpec, withPast } from './past.ts';

type Options = PastOptions & Pick<RunOptions, 'yes' | 'dryRun'> & { readonly namespace: string };

export async function pastRestore(wanted: string | undefined, options: Options): Promise<void> {
  const { namespace } = options;
  const spec = await pastSpec(options);
  const [at, only] = [momentFlag(options.at), wanted === undefined ? undefined : kindAndName(wanted)];
  await withCluster(options, { bundle: false }, (session) =>
    withLivingApi(session, async (client, authority) => {
      const unread: string[] = [];
      const query = { serviceSubnet: spec.network.serviceSubnet, namespace, warn: printWarning };
      const past = await withPast(options, spec, [authority], (archive) =>
        objectsAt(archive, at, query, ({ name }, why) => unread.push(`${name} cannot be read in the past: ${why}`)),
      );
      const resource = only && findResource(past.resources, only.kind);
      if (only && resource === undefined) throw unknownKind(only.kind);
      const named = past.objects.find((one) => one.resource === resource && one.body.metadata.name === only?.name);
      const own = past.objects.find((one) => !one.resource.namespaced);
      if (own === undefined || own.body.metadata.deletionTimestamp || (only && named === undefined)) {
        const what = only && own ? `${wanted} in ${namespace}` : `the namespace ${namespace}`;
        throw new Failure('ARCHIVE', `at that time, ${what} did not exist, or was being deleted`, {
          findings: unread,
          remedy: `check the name, or find an earlier time: trivet past log ${quote(wanted ? [wanted, '-n', namespace] : [`namespace/${namespace}`])}`,
        });
      }
      const present = await presentObjects(client, past.resources, past.objects, namespace);
      const whole = named === undefined || named === own;
      const plan = planReturn(whole ? past.objects : [own, named, ...claimsOf(named, past.objects)], present, named);
      if (whole) unread.forEach(printWarning);
      const create = plan.create.map(({ past: one, note }) => ({ object: objectName(one), note }));
      const data = { namespace, create, leftOut: plan.leftOut };
      const text = () => returnText(namespace, plan);
      if (options.dryRun || create.length === 0) return printResult(options.output, { data, text });
      if (!options.yes || !isForPrograms(options.output)) process.stderr.write(text());
      if (!options.yes && !(await confirm(`Create ${plural(create.length, 'object')} in ${spec.name}?`))) {
        throw new Failure('CONFIRMATION', 'not confirmed; nothing was changed');
      }
      const { created, warnings, failures } = await bringBack(client, plan, present, session.signal);
      warnings.forEach(printWarning);
      if (failures.length > 0 || (whole && unread.length > 0)) {
        throw new Failure('KUBERNETES', `${namespace} is incomplete: ${created.length} of ${create.length} objects are back`, {
          findings: [...failures, ...unread],
          remedy: 'fix that, and run the same command again; or bring back single objects by KIND/NAME',
        });
      }
      await printResult(options.output, {
        data: { ...data, created },
        text: () => `${namespace}: brought back ${plural(created.length, 'object')}\n`,
      });
    }),
  );
}

/** Of the kinds that the namespace had, and all volumes. Throws KUBERNETES while the namespace is being deleted. */
async function presentObjects(
  client: KubernetesClient,
  resources: readonly Resource[],
  past: readonly ApiObject[],
  namespace: string,
): Promise<readonly ApiObject[]> {
  const unreadable = ({ name, group }: Resource, why: string): void => {
    if (!why.includes('status 404')) throw new Failure('KUBERNETES', why, { remedy: 'trivet status' });
    printWarning(`the cluster no longer has the kind ${name}.${group}: install its definition first`);
  };
  const objects = await objectsOf(client, [...new Set(past.map(({ resource }) => resource))], namespace, unreadable);
  if (objects.some(({ resource, body }) => !resource.namespaced && body.metadata.deletionTimestamp)) {
    throw new Failure('KUBERNETES', `the namespace ${namespace} is still being deleted; nothing was changed`, {
      remedy: `wait for that, then run this again: kubectl wait --for=delete namespace/${namespace} --timeout=10m`,
    });
  }
  return [
    ...objects,
    ...(await objectsOf(
      client,
      resources.filter(({ name }) => name === 'persistentvolumes'),
      undefined,
      unreadable,
    )),
  ];
}

function returnText(namespace: string, { create, leftOut }: ReturnPlan): string {
  const some = (names: readonly string[]) => `${names.slice(0, 3).join(', ')}${names.length > 3 ? ` and ${names.length - 3} more` : ''}`;
  const plain = Map.groupBy(
    create.filter(({ note }) => !note),
    ({ past }) => past.resource,
  );
  const lines = [
    create.length === 0
      ? `${namespace}: nothing to bring back; existing objects are not replaced. trivet past diff shows how they have changed`
      : `Plan for the namespace ${namespace}; nothing is changed yet`,
    ...[...plain.values()].map((kind) => `  + ${some(kind.map(({ past }) => objectName(past)))}`),
    ...create.flatMap(({ past, note }) => (note ? `  + ${objectName(past)}, ${note}` : [])),
    ...[...Map.groupBy(leftOut, ({ reason }) => reason)].map(
      ([reason, all]) => `  left out (${reason}): ${some(all.map(({ object }) => object))}`,
    ),
  ];
  return `${lines.join('\n')}\n`;
}

/** Through SSH, or else directly: this computer may reach only one of the two ports. */
async function withLivingApi(
  { cluster, connect, tunnel }: Session,
  work: (client: KubernetesClient, authority: string) => Promise<void>,
): Promise<void> {
  const host = await findControlPlaneNode(cluster, connect);
  const connection = await connect(host);
  const access = readKubeconfig((await connection.read('/etc/kubernetes/admin.conf')) ?? '');
  const { caSha256 = '' } = clusterTraces.parse(await connection.run(clusterTraces.argv));
  const forwarder = createServer((socket) => {
    tunnel(host, { address: host.internalAddress, port: 6443 }).then(
      (remote) => pipeline(socket, remote, socket, () => remote.destroy()),
      () => socket.destroy(),
    );
  }).listen(0, '127.0.0.1');
  await once(forwarder, 'listening');
  const servers = [
    `https://127.0.0.1:${Object(forwarder.address()).port}`,
    ...masters(cluster).map(({ address }) => `https://${address}:6443`),
  ];
  const client = kubernetesClient({ ...access, servers, serverName: 'kubernetes' });
  try {
    await work(client, caSha256);
  } finally {
    client.close();
    forwarder.close();
  }
}
