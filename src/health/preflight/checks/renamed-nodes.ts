/** Preflight check: control-plane nodes keep their names. Kubernetes cannot rename a node, and `up` would treat it as a new one. */

import type { Judge } from '../../../model/check.ts';
import { belongs, type Survey } from '../survey.ts';

/** An apiserver's certificate contains the name of its node. */
export const renamedNodes: Judge<Survey> = ({ cluster, hosts }) =>
  hosts.flatMap(({ host, traces, built }) => {
    const names = built?.certificate?.names ?? [];
    if (names.length === 0 || !belongs(cluster, traces) || names.includes(host.name)) return [];
    const others = ['kubernetes', 'localhost', cluster.endpoint.domain, ...cluster.endpoint.extraSans];
    // That of every control-plane node contains the names of all.
    const former = names.filter((name) => /^[a-z0-9-]*[a-z][a-z0-9-]*$/.test(name) && !others.includes(name));
    return [
      {
        severity: 'error',
        host: host.name,
        check: 'renamed-nodes',
        message: `this host was set up under another name (${former.length > 1 ? 'one of ' : ''}${former.join(', ')}), and nodes cannot be renamed`,
        remedy: `use its former name in the cluster file, or as a flag: --master NAME=${host.address}. If it was replaced, and another host has that name now: reinstall it first`,
      },
    ];
  });
