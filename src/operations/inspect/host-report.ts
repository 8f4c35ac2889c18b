/** A host's report for bug reports: system, services, journals, and the logs of the control plane. */

import { readSections, sections } from '../../components/host/sections.ts';
import { kubectl } from '../../components/kubeadm/kubectl.ts';
import type { Connect } from '../../model/connection.ts';
import { Failure, unlessUnreadable } from '../../model/failure.ts';
import type { Host } from '../../model/host.ts';

/** A file of the archive. */
export interface Part {
  readonly path: string;
  /** What it is, for the list that is printed. */
  readonly about: string;
  readonly text: string;
}

interface Source {
  readonly about: string;
  readonly command: string;
}

const journal = (about: string, lines: number, ...units: readonly string[]): Source => ({
  about: `end of the journal: ${about}`,
  command: `journalctl --no-pager --output=short-iso --lines=${lines} ${units.map((unit) => `--unit='${unit}'`).join(' ')}`,
});

/** The newest container, and the one before it, which may have the reason for the restart. */
const containerLog = (name: string): Source => ({
  about: `end of the log of ${name}`,
  command: `ls -t /var/log/pods/kube-system_${name}-*/*/*.log | head -n 2 | while read -r log; do echo "== $log"; tail -n 300 "$log"; done`,
});

const system = [
  'date --iso-8601=seconds; uptime; uname -a; . /etc/os-release; echo "$PRETTY_NAME"',
  'kubelet --version; containerd --version',
  'for each in keepalived haproxy nginx; do ! command -v "$each" > /dev/null || "$each" -v 2>&1 | head -n 1; done',
  'nproc; free -m; df -h -x tmpfs -x overlay; df -i -x tmpfs -x overlay; ip -br address; ip route; systemctl --failed --no-pager',
].join('; ');

const sources: Readonly<Record<string, Source>> = {
  'system.txt': { about: 'system, versions, memory, disks, addresses, failed services', command: system },
  'kubelet.log': journal('kubelet', 1000, 'kubelet'),
  'containerd.log': journal('containerd', 300, 'containerd'),
  'trivet.log': journal('services of trivet', 2000, 'trivet-*'),
  'balancer.log': journal('keepalived, haproxy, nginx', 500, 'keepalived', 'haproxy', 'nginx'),
  'steps.log': {
    about: 'end of the logs of the last steps of trivet',
    command: 'ls -t /var/log/trivet/*.log | head -n 5 | while read -r log; do echo "== $log"; tail -n 100 "$log"; done',
  },
  'kernel.log': { about: 'end of the journal: kernel', command: 'journalctl --no-pager --output=short-iso --dmesg --lines=200' },
  'etcd.log': containerLog('etcd'),
  'kube-apiserver.log': containerLog('kube-apiserver'),
  'kube-controller-manager.log': containerLog('kube-controller-manager'),
  'kube-scheduler.log': containerLog('kube-scheduler'),
};

/** `signal`: ends the command on the host. A host that cannot be reached has one part, with the reason. */
export async function hostReport(host: Host, connect: Connect, signal: AbortSignal): Promise<readonly Part[]> {
  const directory = `hosts/${host.name}`;
  try {
    const commands = Object.fromEntries(Object.entries(sources).map(([name, { command }]) => [name, command]));
    const result = await (await connect(host, signal)).run(sections(commands), { timeoutSeconds: 120, signal });
    const read = readSections(result.stdout);
    return Object.entries(sources).flatMap(([name, { about }]) => {
      const text = read(name);
      return text === '' || text === '-- No entries --' ? [] : [{ path: `${directory}/${name}`, about, text: `${text}\n` }];
    });
  } catch (error) {
    if (!(error instanceof Failure) || error.code === 'INTERRUPTED') throw error;
    return [{ path: `${directory}/error.txt`, about: `not read: ${error.message}`, text: `${error.code}: ${error.message}\n` }];
  }
}

/** Events, nodes and pods, from a control-plane node that answers; none if no apiserver does. */
export async function kubernetesReport(hosts: readonly Host[], connect: Connect, signal: AbortSignal): Promise<readonly Part[]> {
  const argv = sections({
    events: `${kubectl} get events --all-namespaces --sort-by=.lastTimestamp | tail -n 1000`,
    objects: `${kubectl} get nodes --output=wide && ${kubectl} get pods --all-namespaces --output=wide`,
    addons: `${kubectl} -n kube-system get configmaps -l trivet.dev/addon-record -o 'jsonpath={.items[*].data.record}'`,
  });
  for (const host of hosts) {
    const result = await unlessUnreadable(connect(host, signal).then((connection) => connection.run(argv, { timeoutSeconds: 90, signal })));
    const read = readSections(result?.stdout ?? '');
    if (read('objects') === '') continue;
    return [
      { path: 'kubernetes/events.txt', about: 'events of all namespaces', text: `${read('events')}\n` },
      { path: 'kubernetes/objects.txt', about: 'nodes, and pods of all namespaces', text: `${read('objects')}\n` },
      ...(read('addons') === ''
        ? []
        : [{ path: 'kubernetes/addons.txt', about: 'add-ons and their objects, without values', text: `${read('addons')}\n` }]),
    ];
  }
  return [];
}
