/** Simulates the programs of a restore onto existing control-plane nodes. */

import { expect } from 'vitest';
import type { Host } from '../../src/model/host.ts';
import type { Answer } from './fake-machine.ts';
import { machineIdOf } from './living-cluster.ts';

interface RestoreAnswers {
  /** Of the restore. */
  readonly id: string;
  /** Receives what happened on which host: `m1 stop`. */
  readonly order: string[];
  /** The members. */
  readonly hosts: readonly Host[];
  /** Called when a host starts with the restored data. */
  readonly restored?: () => void;
}

const directory = '/var/lib/trivet-backup';

export function restoreAnswers({ id, order, hosts, restored }: RestoreAnswers): Answer {
  return (argv, machine) => {
    const [program, flags, script = '', name, verb = '', file = ''] = argv;
    const { files } = machine;
    if (name === 'outdated-objects' || flags === '/etc/trivet/pod-routes') return { code: 1 };
    if (name === 'restore') {
      if (verb === 'prepare' && !files.has(file)) return { code: 1, stderr: `no ${file}\n` };
      order.push(`${machine.host.name} ${verb}`);
      const marker = { prepare: 'restore/prepared', stop: 'restore/stopped', switch: 'restored', disarm: 'restore/disarmed' }[verb] ?? '';
      machine.put(`${directory}/${marker}`, { content: `${id}\n` });
      if (verb === 'switch') restored?.();
      return {};
    }
    if (program === 'cat' && flags === '/etc/machine-id') return { stdout: files.get('/etc/machine-id')?.content ?? '' };
    if (program === 'curl' || script.endsWith(':6443/readyz'))
      return { code: files.get(`${directory}/restored`)?.content.trim() === id ? 0 : 7 };
    if (program === 'test') return { code: files.has(argv[2] ?? '') ? 0 : 1 };
    if (flags === '-c' && script.startsWith('test "$(cat ')) {
      const holds = [...script.matchAll(/cat (\S+)\)" = (\S+)/g)].some(([, path = '', value]) => files.get(path)?.content.trim() === value);
      return { code: holds ? 0 : 1 };
    }
    if (script.includes('keep-fenced.sh run ') && restored === undefined) {
      const done = order.includes(`${machine.host.name} removed-hosts`);
      if (verb === 'run') order.push(`${machine.host.name} removed-hosts`);
      return { code: done || verb === 'run' ? 0 : 1 };
    }
    const marker = /delete lease .*; touch (\S+)$/.exec(script)?.[1];
    if (marker === undefined) return undefined;
    // Another machine that was removed under the same name must stay out of service.
    for (const one of hosts) expect(script).toContain(` trivet-removed-${one.name}-${machineIdOf(one.name)}`);
    order.push(`${machine.host.name} leases`);
    machine.put(marker, {});
    return {};
  };
}
