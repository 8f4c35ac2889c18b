/** Faults that the host must repair by itself. They last until it has, and are undone only if it does not. */

import { etcdDataDirectory, etcdUnit } from '../../components/etcd/etcd-paths.ts';
import { stackedDataDirectory } from '../../components/etcd/stacked/data-directory.ts';
import { repairedHosts, shutdownUnit } from '../../components/repair/repair.ts';
import { type Repair, repairFiles, repairUnit, storedRepairs } from '../../components/repair/repair-record.ts';
import { shellFunctions } from '../../components/shell-program.ts';
import type { Cluster } from '../../model/cluster.ts';
import type { Host } from '../../model/host.ts';
import { quote } from '../../model/quote.ts';
import { etcdLeader, mainMaster } from '../drills/choose-victims.ts';
import type { Fault, FaultScripts } from './fault.ts';
import { missingProcess, type ProcessName } from './missing-process.ts';
import { rebootScripts } from './power-faults.ts';
import { unitScripts } from './unit-scripts.ts';

function unfit(process: ProcessName, host: Host, cluster: Cluster): string | undefined {
  return missingProcess(process, host, cluster) ?? (repairedHosts(cluster).includes(host) ? undefined : 'adopted hosts repair nothing');
}

/** repair.sh reads `repair` and `owner`: it then works under the drill's lock. */
function repairFault(
  kind: Repair['kind'],
  fault: Pick<Fault, 'name' | 'summary' | 'choose' | 'effects'>,
  scripts: (cluster: Cluster) => FaultScripts,
): Fault {
  return {
    ...fault,
    group: 'repair',
    holdSeconds: 180,
    effects: [...fault.effects, 'repair'],
    unfit: (host, cluster) => (cluster.repair === false ? 'spec.repair is false' : unfit(kind === 'defrag' ? 'etcd' : kind, host, cluster)),
    scripts: (_host, cluster) => {
      const { available, inject, recover, gone } = scripts(cluster);
      return {
        available: `systemctl is-active -q ${repairUnit}.timer && grep -qs is_drilled /etc/trivet/repair/run.sh ||
  { echo 'it lacks the repairs of this version: run trivet up'; exit 1; }
${available}`,
        inject: `cp /run/trivet/operator.owner "$drill/owner" 2> /dev/null\necho ${kind} > "$drill/repair"\n${inject}`,
        repaired: `if [ -e "$drill/repair" ]; then cat ${repairFiles.obstacle}-*; else tail -n 1 ${storedRepairs.place}; fi\n`,
        recover: `rm -f "$drill/repair"\n${recover}`,
        gone,
      };
    },
  };
}

/** The database is only renamed, so the undo is no more than a crash of etcd. A repair that has begun sets it aside with the other files. */
function damageScripts(cluster: Cluster): FaultScripts {
  const isHosted = cluster.etcd.name === 'hosted';
  const start = `cd ${quote([isHosted ? etcdDataDirectory : stackedDataDirectory(cluster)])} || exit\n`;
  const find = `${shellFunctions('processes.sh')}found=$(processes ${isHosted ? etcdUnit : 'etcd'})\n`;
  const isLeft = '[ -e member/trivet-drill-db ] && [ ! -e trivet-repairing ]';
  return {
    available: `${start}${find}[ -n "$found" ] && [ -f member/snap/db ] || { echo "no etcd runs with its data in $PWD"; exit 1; }\n`,
    inject: `${start}${find}set -e
kill -STOP $found
ln member/snap/db member/trivet-drill-db
head -c 65536 /dev/zero | install -m 600 -o "$(stat -c %u member/snap/db)" /dev/stdin member/trivet-drill-zeros
sync member
mv member/trivet-drill-zeros member/snap/db
kill -KILL $found
effect
`,
    recover: `${start}${find}[ -z "$found" ] || kill -CONT $found
exec 7>> /run/trivet/machine.lock
if flock -n 7 && ${isLeft}; then
  [ member/trivet-drill-db -ef member/snap/db ] || mv member/trivet-drill-db member/snap/db || exit
  rm -f member/trivet-drill-db member/trivet-drill-zeros
fi
`,
    gone: `${start}if ${isLeft}; then echo "its database is still $PWD/member/trivet-drill-db"; exit 1; fi\n`,
  };
}

const hung = (name: 'kubelet' | 'containerd'): Fault =>
  repairFault(
    name,
    {
      name: `${name}-hung`,
      summary: `suspend ${name === 'kubelet' ? 'the kubelet' : name} until its host restarts it`,
      choose: mainMaster,
      effects: ['frozen'],
    },
    () => unitScripts(`${name}.service`, 'frozen', { mainOnly: true }),
  );

const witness = `/run/systemd/system/${shutdownUnit}.d/trivet-drill.conf`;
const shutDown = JSON.stringify({ state: 'done', detail: 'it has stopped its containers in order' });
const cutShort = JSON.stringify({ state: 'failed', detail: 'it has rebooted before its containers had stopped' });

export const shutdown: Fault = {
  name: 'machine-shutdown',
  group: 'repair',
  summary: 'reboot a control-plane node with systemctl: its containers get their grace period',
  holdSeconds: 900,
  choose: mainMaster,
  unfit: (host, cluster) => unfit('kubelet', host, cluster),
  effects: ['member-lost', 'vrrp-cut', 'repair'],
  scripts: () => ({
    available: `systemctl is-active -q ${shutdownUnit} || { echo '${shutdownUnit} does not run there: run trivet up'; exit 1; }\n`,
    // systemd runs this second command only if the first has succeeded.
    inject: `mkdir -p "$(dirname ${witness})"
printf '[Service]\\nExecStop=/bin/touch %s/stopped\\n' "$drill" > ${witness}
systemctl daemon-reload || exit
${rebootScripts.inject}`,
    repaired: `(${rebootScripts.gone}) > /dev/null || exit
if [ -e "$drill/stopped" ]; then echo '${shutDown}'; else echo '${cutShort}'; fi
`,
    recover: `[ -s "$drill/boot-id" ] || { rm -f ${witness}; systemctl daemon-reload; }\n`,
    gone: rebootScripts.gone,
  }),
};

export const repairFaults: readonly Fault[] = [
  repairFault(
    'etcd',
    {
      name: 'etcd-damaged',
      summary: 'zero the database of the etcd leader, until its host joins again',
      choose: etcdLeader,
      effects: ['member-lost', 'election'],
    },
    damageScripts,
  ),
  repairFault(
    'defrag',
    {
      name: 'etcd-fragmented',
      summary: 'let the etcd leader act as if it were near its quota',
      choose: etcdLeader,
      effects: ['member-lost', 'election'],
    },
    () => ({ available: '', inject: 'effect\n', recover: '', gone: '' }),
  ),
  hung('kubelet'),
  hung('containerd'),
  shutdown,
];
