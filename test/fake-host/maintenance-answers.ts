/** Simulates maintenance.sh. */

import { maintenancePath } from '../../src/components/host/maintenance-record.ts';
import type { FakeCluster } from './fake-cluster.ts';
import type { Answer } from './fake-machine.ts';
import { parameter } from './settings-answers.ts';
import { certificate, sections } from './survey-answers.ts';

const bootPath = '/proc/sys/kernel/random/boot_id';

/** `acts` gets `VERB HOST`, and `drained` if it was, for all that stops or starts something. */
export function maintenanceAnswers(cluster: () => FakeCluster, acts: string[]): Answer {
  return ([, , script = '', name, verb = '', ...words], { host, files, units, put }) => {
    if (script.includes('apiserver-loopback-client')) return sections({ now: String(Date.now()), served: certificate });
    if (name !== 'maintenance') return undefined;
    const [boot = 'boot', text] = [bootPath, maintenancePath].map((path) => files.get(path)?.content);
    const [run, record, kubelet] = [parameter(script, 'run'), JSON.parse(text ?? '{}'), units.get('kubelet.service') ?? { active: false }];
    const is = (state?: string) => record.state === state && record.run === run;
    const save = (state?: string, from = '') => put(maintenancePath, { content: JSON.stringify({ state, run, boot: from, at: 0 }) });
    const has = (done: string) => files.has(`/run/maintenance/${done}`);
    const act = () => {
      acts.push(`${verb} ${host.name}${cluster().drained.has(host.name) ? ' drained' : ''}`);
      put(`/run/maintenance/${verb}`, { content: '' });
    };
    const resume = () => {
      for (const path of files.keys()) if (path.startsWith('/run/maintenance/')) files.delete(path);
      kubelet.active = true;
    };
    const rebooted = is('rebooting') && record.boot !== boot;
    const checks: Record<string, boolean> = {
      ...{ is: is(words[0]), held: is(words[0]), has_left: is('drained') || is('rebooting'), released: text === undefined },
      ...{ halted: has('halt'), frozen: has('freeze'), none: has('stop_containers'), has_stopped: has('end'), test: has('defragment') },
      ...{ rebooted, may_reboot: rebooted || has('halt'), is_serving: kubelet.active, kubelet_listens: kubelet.active },
    };
    const changes: Record<string, () => unknown> = {
      ...{ stop_containers: act, end: act, defragment: act, serves: resume },
      ...{ save: () => save(words[0]), hold: () => save(words[0]), work: () => save('rebooting', boot) },
      leave: () => [act(), save('drained')],
      freeze: () => [act(), save('stopped')],
      halt: () => [act(), Object.assign(kubelet, { active: false })],
      restart: () => rebooted || [act(), put(bootPath, { content: `${boot}+` }), resume()],
      release: () => [act(), resume(), files.delete(maintenancePath)],
      rm: () => files.delete(maintenancePath),
    };
    if (verb === 'cri') return { stdout: '{"containers":[]}' };
    if (verb === 'survey') return { stdout: `${boot}\n0\ncrictl\n${text ?? ''}\n` };
    if (verb in checks) return { code: checks[verb] ? 0 : 1 };
    changes[verb]?.();
    return verb in changes ? {} : undefined;
  };
}
