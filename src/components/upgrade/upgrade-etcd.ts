/** Phase for a rolling stage: the members of an external etcd run with the next version. Stacked ones restart with their apiservers. */

import { etcdHosts, nodes } from '../../model/cluster.ts';
import type { Phase } from '../../model/phase.ts';
import type { Step } from '../../model/step.ts';
import { binaries } from '../binaries/binaries.ts';
import { etcdUnit, memberAccess } from '../etcd/etcd-paths.ts';
import { replaceSeconds } from '../settings/replace-file.ts';
import { shellProgram } from '../shell-program.ts';
import { successorOf } from './successor.ts';

export const upgradeEtcd: Phase = {
  name: 'upgrade-etcd',
  summary: 'an external etcd, one member after another',
  usualSeconds: 20,
  hosts: (cluster) => (cluster.etcd.name === 'hosted' ? etcdHosts(cluster) : []),
  plan: async (input) => {
    const { cluster, host, read } = input;
    const programs = await binaries.plan(input);
    const link = programs.flatMap(({ action }) => (action.kind === 'link' && action.path.endsWith('/etcd') ? [action] : []))[0];
    if (link === undefined) return [];
    const { caFile, certFile, keyFile } = memberAccess([]);
    const isMaster = host.roles.includes('master');
    const program = shellProgram('components/upgrade/relink-etcd.sh', {
      program: link.target,
      unit: etcdUnit,
      member: host.internalAddress,
      successor: await successorOf(cluster, host, read),
      apiserver: isMaster && cluster.etcd.access(cluster, host).endpoints.every((url) => url.includes('127.0.0.1')) ? 'yes' : '',
      ca: caFile,
      cert: certFile,
      key: keyFile,
    });
    const argv = ['sh', '-c', program, 'relink-etcd'];
    const replace: Step = {
      id: 'upgrade-etcd/replace',
      host: host.name,
      title: `upgrade etcd to ${cluster.openBundle?.manifest.etcdVersion}`,
      action: {
        kind: 'command',
        argv,
        check: [...argv, '--check'],
        timeoutSeconds: replaceSeconds,
        once: true,
        hint: `its former version was restored. On that host: journalctl -u ${etcdUnit} -n 50. Then run trivet upgrade again, or go back: trivet upgrade --rollback`,
      },
    };
    // A node gets the other programs together with its kubelet.
    return nodes(cluster).includes(host) ? [replace] : [replace, ...programs];
  },
};
