/** On a control-plane node: fences a node that has become silent, or reports why not. */

import { maintenanceMark } from '../components/host/maintenance-record.ts';
import { endsWithFence, fencedLabel, fencePatch, forcedDeletion, podsPath } from '../components/node-fencing/fence-node.ts';
import { refusalText } from '../kubernetes/client.ts';
import type { KubeNode, Lease, PodObject } from '../model/api-objects.ts';
import { messageOf } from '../model/failure.ts';
import type { Agent } from './agent.ts';
import { type Evidence, objection, silenceNeededMs } from './objection.ts';
import { leaseMs, type Pledge, pledgeKey, pledgeOf } from './pledge.ts';

/** The next control-plane node acts this much later, in case the one before it cannot. */
const deputyMs = 20_000;
/** A host and its BMC get their power back together. */
const staleMs = 300_000;
const quick = { timeoutSeconds: 2 };

/** Returns the milliseconds until the next attempt. Never rejects. `calmMs`: as in Evidence. */
export async function fenceSilent(agent: Agent, name: string, calmMs: () => number): Promise<number> {
  const remedy = `if it is off: trivet fence ${name}`;
  try {
    let pauseMs = 1000;
    const powerOff: Agent['powerOff'] = (host) => {
      pauseMs = 15_000;
      return agent.powerOff(host);
    };
    const why = await attempt({ ...agent, powerOff }, name, calmMs);
    agent.object(name, why === undefined ? undefined : { message: `not fenced: ${why}`, remedy });
    return why === undefined ? 15_000 : pauseMs;
  } catch (error) {
    agent.object(name, { message: `not fenced: ${messageOf(error)}`, remedy: 'nothing is fenced without the API: repair that first' });
    return 500;
  }
}

/** Returns the objection, if there is one. */
async function attempt(agent: Agent, name: string, calmMs: () => number): Promise<string | undefined> {
  const { settings, silentMs, now, adminApi } = agent;
  const byWatchdog = settings.watchdog !== undefined;
  const read = async <T>(path: string): Promise<T> => Object(await adminApi((api) => api.get(path, quick)));
  const readLease = () => read<Partial<Lease>>(`/apis/coordination.k8s.io/v1/namespaces/kube-node-lease/leases/${name}`);
  const [node, lease] = await Promise.all([read<KubeNode>(`/api/v1/nodes/${name}`), readLease()]);
  if (node.metadata === undefined || !isDue(node)) return undefined;
  const pledge = pledgeOf(node);
  if (pledge === undefined || pledge.boot !== node.status?.nodeInfo?.bootID || (byWatchdog && pledge.seconds === undefined))
    return 'its agent was not armed: it has left in order, or has had no watchdog';

  const before = settings.masters.slice(0, settings.masters.indexOf(settings.node)).filter((one) => silentMs(one) < leaseMs);
  const dueMs = silenceNeededMs(pledge, byWatchdog) + before.length * deputyMs;
  // A kubelet renews its lease after a quarter of it.
  const renewedBy = now() + (lease.spec?.leaseDurationSeconds ?? 40) * 250 + 1000;
  while (silentMs(name) < dueMs || now() < renewedBy) {
    if (silentMs(name) < leaseMs) return undefined;
    await agent.sleep(100);
  }
  const judge = async () => {
    const [reports, latest] = await Promise.all([reportsOn(agent, name, pledge), readLease()]);
    const isRenewed = latest.spec?.renewTime !== lease.spec?.renewTime;
    return objection({ pledge, byWatchdog, reports, isRenewed, calmMs: calmMs() });
  };
  const why = await judge();
  if (why !== undefined) return why;
  if (!byWatchdog) {
    if (silentMs(name) > staleMs) return 'no power command has worked within 5 minutes, and it may be booting by now';
    if (!isSame(await read<KubeNode>(`/api/v1/nodes/${name}`), node)) return undefined;
    const failure = await agent.powerOff(name);
    if (failure !== undefined) return `the power command ${failure}`;
    const doubt = await judge();
    if (doubt !== undefined) return `the power command has reported it off, but ${doubt}`;
  }
  return fence(agent, node).then(() => undefined);
}

function isDue({ metadata: { labels = {}, annotations = {} } }: KubeNode): boolean {
  return labels[fencedLabel] === undefined && annotations[maintenanceMark] === undefined;
}

function isSame(now: KubeNode, judged: KubeNode): boolean {
  const [one, other] = [now, judged].map(({ metadata, status }) => `${metadata?.annotations?.[pledgeKey]} ${status?.nodeInfo?.bootID}`);
  return one === other && isDue(now);
}

async function reportsOn({ call, settings: { addresses } }: Agent, node: string, { witnesses }: Pledge): Promise<Evidence['reports']> {
  const ask = { kind: 'ask', node, address: addresses[node] ?? '' } as const;
  const each = witnesses.map(async (name) => [name, addresses[name] === undefined ? undefined : await call(addresses[name], ask)] as const);
  return new Map(await Promise.all(each));
}

/** The controllers change a dead node too, so its patch may meet a conflict. */
async function fence(agent: Agent, judged: KubeNode): Promise<void> {
  const { adminApi, log } = agent;
  const { name } = judged.metadata;
  const path = `/api/v1/nodes/${name}`;
  await adminApi(async (api) => {
    for (let status = 409; status === 409; ) {
      const node: KubeNode = Object(await api.get(path, quick));
      if (!isSame(node, judged)) return;
      const request = { method: 'PATCH', path, body: fencePatch(node), contentType: 'application/merge-patch+json' } as const;
      const answer = await api.request(request);
      status = answer.status;
      if (status >= 300 && status !== 409) throw new Error(refusalText(request, answer));
    }
    log(`${name} is fenced`);
    void announce(agent, judged);
    const pods = (await api.list(podsPath(name))).map((pod): PodObject => Object(pod)).filter(endsWithFence);
    // Kubernetes deletes those that fail here.
    await Promise.allSettled(pods.map(forcedDeletion).map(({ path: own, body }) => api.delete(own, { body })));
  });
}

/** Three times: until Kubernetes has taken the node out of its Services, new connections lead there too. */
async function announce({ call, sleep, settings: { addresses } }: Agent, { metadata: { name }, spec }: KubeNode): Promise<void> {
  const notice = { kind: 'fenced', node: name, address: addresses[name] ?? '', podRange: spec?.podCIDR } as const;
  for (const pauseMs of [0, 3000, 5000]) {
    await sleep(pauseMs);
    for (const address of Object.values(addresses)) if (address !== notice.address) void call(address, notice);
  }
}
