/** Simulates what the add-on monitoring reads and changes outside its objects: its keys, the labels of its nodes, and its directory. */

import type { FakeCluster } from './fake-cluster.ts';
import type { Answer } from './fake-machine.ts';

export function monitoringAnswers({ applied }: FakeCluster): Answer {
  const list = (items: readonly object[]) => ({ stdout: `${JSON.stringify({ items })}\n==list listed\n` });
  const has = (what: string) => ({ code: applied.has(`monitoring ${what}`) ? 0 : 1 });
  const make = (what: string) => applied.add(`monitoring ${what}`) && {};
  return (argv, machine) => {
    const line = argv.join(' ').trim();
    if (line === 'test -s /run/trivet-metrics/nginx.pid') return { code: machine.files.has('/etc/trivet/metrics/nginx.conf') ? 0 : 1 };
    if (line.endsWith('name%3Dkeys')) return list(has('keys').code === 0 ? [{ data: {} }] : []);
    if (line.endsWith('monitoring%3Dtrue'))
      return list([...applied].flatMap((one) => /^monitoring node\/(.*)/.exec(one)?.[1] ?? []).map((name) => ({ metadata: { name } })));
    if (line.endsWith('get secret keys')) return has('keys');
    if (line.endsWith('keys --from-file "$work"')) return make('keys');
    if (line.endsWith('trivet.dev/monitoring=true')) return make(`node/${argv.at(-2)}`);
    if (/monitoring=true -o name \| grep -qxF \S+$/.test(line)) return has(line.replace(/.* /, ''));
    if (line === 'sh -c test -d /var/lib/trivet-monitoring') return has(machine.host.name);
    return line.startsWith('install -d') && line.endsWith('-monitoring') ? make(machine.host.name) : undefined;
  };
}
