/** Phase of a rollback: a new apiserver that has failed after its start goes back first, as every later stage waits for it. */

import { controllerVersions } from '../../components/upgrade/controller-versions.ts';
import { upgradeApiservers } from '../../components/upgrade/upgrade-control-plane.ts';
import { apiserverView } from '../../health/apiserver-view.ts';
import { masters, upgradesFrom } from '../../model/cluster.ts';
import type { Phase } from '../../model/phase.ts';

export const failedApiservers: Phase = {
  ...upgradeApiservers,
  name: 'failed-apiservers',
  summary: 'apiservers that do not serve with the new version',
  plan: async (input) => {
    const { cluster, host, read } = input;
    // Nothing may be newer than an apiserver. Of all other components, the controllers are the first to go forward and the last to go back.
    const versions = await Promise.all(masters(cluster).flatMap((master) => controllerVersions.map((fact) => read(master, fact))));
    if (versions.includes(upgradesFrom(cluster))) return [];
    const { nodes, busy } = await read(host, apiserverView(host.internalAddress));
    return nodes.length > 0 || busy !== undefined ? [] : upgradeApiservers.plan(input);
  },
};
