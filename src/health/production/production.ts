/** The checks of doctor --production: what a healthy cluster lacks for its first bad day. */

import { namedAddons } from '../../addons/named-addons.ts';
import { validGrants } from '../../components/access/personal-access.ts';
import { rehearsedAt } from '../../components/backup/rehearsal-record.ts';
import { type Api, apiFor, list, objectNamed } from '../../components/drain/cluster-objects.ts';
import { claimOf, isConfined } from '../../components/drain/objects.ts';
import { allPods, isEvicted } from '../../components/drain/pods.ts';
import { spareClaims } from '../../components/drain/replicas/spare-claims.ts';
import type { KubeNode, Named, Volume } from '../../model/api-objects.ts';
import type { Check } from '../../model/check.ts';
import { type Cluster, masters } from '../../model/cluster.ts';
import { listed } from '../../model/text.ts';
import { ingressCertificates } from './ingress-certificates.ts';
import { exemptLabel, type Lack, type Seen } from './seen.ts';

const rehearsalDays = 90;
const exempt = `if you accept that: kubectl label namespace NAME ${exemptLabel}`;

const lacks: Readonly<Record<string, (seen: Seen) => readonly Lack[] | Promise<readonly Lack[]>>> = {
  'one-failure': ({ cluster }) =>
    masters(cluster).length > 1 && cluster.etcd.members(cluster) > 2
      ? []
      : [['the API stops if one host fails', 'have three control-plane nodes and three members of etcd: docs/highly-available.md']],

  'off-site': ({ cluster }) =>
    cluster.etcd.name === 'foreign' || hasCopies(cluster)
      ? []
      : [['no backup leaves the control-plane nodes by itself', 'set spec.backup.copies.url, and run trivet up: docs/time-machine.md']],

  rehearsal: async ({ api, cluster, now }) => {
    if (!hasCopies(cluster)) return [];
    const days = Math.floor((now - (await rehearsedAt(api))) / 86_400_000);
    const lack = Number.isNaN(days) ? 'no restore from a copy was rehearsed' : `the last rehearsal of a restore is ${days} days old`;
    const copy = cluster.backup.storage ? '' : ' COPY.cms';
    return days <= rehearsalDays ? [] : [[lack, `trivet backup verify${copy} --backup-key backup.key`]];
  },

  'alert-receivers': async ({ api }) => {
    const [own, pods] = await Promise.all([
      objectNamed<{ data: Record<string, string> }>(api, '/api/v1/namespaces/trivet-monitoring/secrets', 'alertmanager'),
      allPods(api),
    ]);
    // The user's own Alertmanager is taken on trust.
    const hasOther = pods.some(({ namespace, name, ready }) => ready && namespace !== 'trivet-monitoring' && /alertmanager/.test(name));
    if (hasOther || atob(own?.data['alertmanager.yaml'] ?? '').includes('_configs"')) return [];
    return [
      ['nobody gets alerts', `${own ? 'give the add-on monitoring' : 'add the add-on monitoring, with'} receivers: docs/monitoring.md`],
    ];
  },

  'single-disks': async ({ api, counts }) => {
    const [known, volumes] = await Promise.all([list<KubeNode>(api, '/api/v1/nodes'), list<Volume>(api, '/api/v1/persistentvolumes')]);
    const bound = volumes.filter(({ spec, status }) => status?.phase === 'Bound' && counts(spec.claimRef?.namespace));
    const each = known.map(async ({ metadata: { name } }) => {
      const own = bound.filter((volume) => isConfined(volume, new Set([name]), known));
      const spare = await spareClaims(api, new Set([name]), known, own);
      return own.map(claimOf).flatMap((claim) => (spare.has(claim) ? [] : `${claim} (${name})`));
    });
    const anywhere = bound.filter(({ spec }) => spec.hostPath && !spec.nodeAffinity).map((volume) => `${claimOf(volume)} (hostPath)`);
    const claims = [...(await Promise.all(each)).flat(), ...anywhere].sort();
    const remedy = `replicate them, or copy them off the site: docs/data.md; ${exempt}`;
    return claims.length === 0 ? [] : [[`these claims are on one disk each: ${listed(claims, 20)}`, remedy]];
  },

  'single-replicas': async ({ api, counts }) => {
    const pods = (await allPods(api)).filter((pod) => counts(pod.namespace) && pod.lasts && pod.node !== '' && isEvicted(pod, true));
    const alone = [...Map.groupBy(pods, ({ workload }) => workload)]
      .filter(([, own]) => new Set(own.map(({ node }) => node)).size === 1)
      .map(([workload, { length }]) => (length === 1 ? workload : `${workload} (all ${length} pods)`));
    const remedy = `run two replicas, with topologySpreadConstraints for kubernetes.io/hostname; ${exempt}`;
    return alone.length === 0 ? [] : [[`these workloads run on one node each: ${listed(alone.sort(), 20)}`, remedy]];
  },

  'shared-credentials': async ({ api: { master, read }, cluster }) => {
    const grants = await Promise.all(['rolebindings', 'clusterrolebindings'].map((resource) => validGrants(master, read, resource)));
    const remedy = 'for each person: trivet access add NAME --role admin; or set spec.oidc';
    return cluster.oidc || grants.flat().length > 0 ? [] : [['trivet has given nobody credentials of their own', remedy]];
  },

  'ingress-certificates': ingressCertificates,
};

/** They throw if the API does not answer: silence must not pass for readiness. */
export const productionChecks: readonly Check[] = Object.entries(lacks).map(([check, find]) => ({
  name: check,
  run: async ({ cluster, hosts: [host], read, now = Date.now }) => {
    if (host === undefined) return [];
    const api = await apiFor({ cluster, host, read });
    const found = await find({ api, cluster, now: now(), counts: await usersNamespaces(api) });
    return found.map(([message, remedy]) => ({ severity: 'warning', check, message, remedy }));
  },
}));

function hasCopies({ backup }: Cluster): boolean {
  return backup.storage !== undefined || backup.copies !== undefined;
}

async function usersNamespaces(api: Api): Promise<Seen['counts']> {
  const [key = '', value] = exemptLabel.split('=');
  const labelled = (await list<Named>(api, '/api/v1/namespaces')).filter(({ metadata }) => metadata.labels?.[key] === value);
  const others = new Set([
    'kube-system',
    ...namedAddons.map(({ namespace }) => namespace),
    ...labelled.map(({ metadata }) => metadata.name),
  ]);
  return (namespace = '') => !others.has(namespace);
}
