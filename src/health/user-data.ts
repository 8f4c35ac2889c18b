/** Checks of the user's data: workloads on nodes that are down, replicas that are missing, and what their programs need on the hosts. */

import type { Api } from '../components/drain/cluster-objects.ts';
import { installedStores, shortData } from '../components/drain/replicas/short-data.ts';
import type { Need } from '../components/drain/replicas/stores.ts';
import type { Check, CheckInput, Problem } from '../model/check.ts';
import { masters, nodes } from '../model/cluster.ts';
import type { Fact } from '../model/fact.ts';
import { unlessUnreadable } from '../model/failure.ts';
import { apiserverView } from './apiserver-view.ts';
import { downNodeProblems, workloadsCheck } from './down-nodes.ts';

/** Replicas are a matter of their operator, and no reason to call the cluster unhealthy. */
export const userData: Check = {
  name: workloadsCheck,
  run: (input) =>
    fromFirstApi(input, async (api) => {
      const { cluster, read } = input;
      const [view, short] = await Promise.all([
        read(api.master, apiserverView(api.master.internalAddress)),
        unlessUnreadable(shortData(api, cluster)),
      ]);
      const own = new Set(nodes(cluster).map(({ name }) => name));
      const down = view.nodes.filter(({ name, ready, fenced, maintenance }) => own.has(name) && (fenced || !(ready || maintenance)));
      const found = await downNodeProblems(
        api,
        down.map(({ name }) => name),
      );
      return view.nodes.length === 0
        ? undefined
        : [...found, ...(short ?? []).map((problem): Problem => ({ ...problem, severity: 'warning' }))];
    }),
};

export const storageHosts: Check = {
  name: 'storage-hosts',
  run: (input) =>
    fromFirstApi(input, async (api) => {
      const needs = (await installedStores(api, input.cluster)).flatMap((store) => store.needs ?? []);
      const workers = needs.length === 0 ? [] : input.hosts.filter(({ roles }) => roles.includes('worker'));
      const each = workers.map(async (host) =>
        ((await unlessUnreadable(input.read(host, unmet(needs)))) ?? []).map(
          ({ message, remedy }): Problem => ({ severity: 'warning', check: 'storage-hosts', host: host.name, message, remedy }),
        ),
      );
      return (await Promise.all(each)).flat();
    }),
};

/** Other checks report an API that does not answer. */
async function fromFirstApi(
  { cluster, hosts, read }: CheckInput,
  find: (api: Api) => Promise<readonly Problem[] | undefined>,
): Promise<readonly Problem[]> {
  for (const master of masters(cluster).filter((host) => hosts.includes(host))) {
    const found = await unlessUnreadable(find({ master, read }));
    if (found !== undefined) return found;
  }
  return [];
}

function unmet(needs: readonly Need[]): Fact<readonly Need[]> {
  return {
    name: 'storage-needs',
    argv: ['sh', '-c', needs.map(({ test }, index) => `{ ${test}; } > /dev/null 2>&1 || echo ${index}`).join('\n'), 'storage-needs'],
    parse: ({ stdout }) => needs.filter((_, index) => stdout.split('\n').includes(String(index))),
  };
}
