/** Reads the health of trivet care on one host, and its view of each apiserver, in the form shared with other load balancers. */

import { masters } from '../../model/cluster.ts';
import type { ClusterSpec } from '../../model/cluster-spec.ts';
import type { Fact } from '../../model/fact.ts';
import { fieldsOf, parseJson } from '../../model/json.ts';
import type { BalancerBackend, BalancerHealth } from '../balancer/balancer-health.ts';

/** The default of --socket. */
const careSocket = '/run/trivet-care/care.sock';

/** Names backends after their hosts; discovered ones have only an address. */
export function careHealth(cluster: ClusterSpec): Fact<BalancerHealth> {
  const names = new Map(masters(cluster).map((master) => [`${master.internalAddress}:6443`, master.name]));
  return {
    name: 'care-health',
    argv: [
      'sh',
      '-c',
      `echo "unit $(systemctl is-active trivet-care.service)"; date +%s; curl -s --max-time 3 --unix-socket ${careSocket} http://localhost/status; true`,
    ],
    parse: ({ stdout }) => {
      const [unit = '', now = '', ...json] = stdout.split('\n');
      return { unit: unit.replace(/^unit ?/, ''), backends: backendsIn(json.join('\n'), Number(now), names) };
    },
  };
}

/** undefined: the daemon does not answer. */
function backendsIn(json: string, nowSeconds: number, names: ReadonlyMap<string, string>): readonly BalancerBackend[] | undefined {
  const { backends } = fieldsOf(parseJson(json));
  if (!Array.isArray(backends)) return undefined;
  return backends.map((item: unknown) => {
    const { address, state, since, lastLook } = fieldsOf(item);
    const began = Date.parse(String(since)) / 1000;
    return {
      name: names.get(String(address)) ?? String(address),
      state: String(state),
      sinceSeconds: Number.isNaN(began) ? 0 : Math.max(0, Math.round(nowSeconds - began)),
      lastCheck: String(fieldsOf(lastLook).detail ?? ''),
    };
  });
}
