/** Preflight check: the user's load balancer answers, and reaches every apiserver that serves. */

import type { Judge } from '../../../model/check.ts';
import { judgeEndpoint, reachesOf } from '../judge-endpoint.ts';
import type { Survey } from '../survey.ts';

export const externalEndpoint: Judge<Survey> = ({ cluster, hosts }) =>
  cluster.scheme.address.kind !== 'user'
    ? []
    : judgeEndpoint({
        cluster,
        seen: hosts.flatMap(({ host, endpoint }) => (endpoint === undefined ? [] : [{ from: host.name, seen: endpoint }])),
        apiservers: hosts.flatMap(({ host, built }) =>
          built?.certificate === undefined ? [] : [{ master: host.name, sha256: built.certificate.sha256, serves: built.serves }],
        ),
        reaches: reachesOf(cluster),
        starting: true,
      });
