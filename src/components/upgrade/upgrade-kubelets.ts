/** Phase: the kubelets of some nodes run with the next version, with the programs beside them and the sandbox image that belongs to it. */

import type { Phase } from '../../model/phase.ts';
import type { Step } from '../../model/step.ts';
import { binaries } from '../binaries/binaries.ts';
import { replacedRuntime, runtime } from '../containerd/containerd.ts';
import { shellProgram } from '../shell-program.ts';
import { successorOf } from './successor.ts';
import { notInstalled } from './upgrade-control-plane.ts';
import { upgradedFiles } from './upgraded-files.ts';

const configuration = { component: 'kubelet', path: '/var/lib/kubelet/config.yaml' };

/** Their pods have moved to other nodes, but not those of DaemonSets and the control plane. */
export function upgradeKubelets(hosts: Phase['hosts']): Phase {
  return {
    name: 'upgrade-kubelets',
    summary: 'replace the kubelets',
    usualSeconds: 30,
    hosts,
    plan: async (input) => {
      const { cluster, host, read } = input;
      const { version } = cluster.kubernetes;
      const [files, programs] = await Promise.all([upgradedFiles(input, 'kubelet-start', [configuration]), binaries.plan(input)]);
      const [config] = files ?? [];
      const link = programs.flatMap(({ action }) => (action.kind === 'link' && action.path.endsWith('/kubelet') ? [action] : []))[0];
      if (config === undefined || link === undefined) return [notInstalled(host, 'upgrade-kubelets/replace', 'the kubelet', version)];
      const isMaster = host.roles.includes('master');
      // An external member does not restart with the kubelet.
      const hasMember = isMaster && cluster.etcd.name === 'stacked';
      const program = shellProgram('components/upgrade/replace-kubelet.sh', {
        program: link.target,
        address: host.internalAddress,
        control_plane: isMaster ? `kube-controller-manager kube-scheduler${hasMember ? ' etcd' : ''}` : '',
        successor: hasMember ? await successorOf(cluster, host, read) : '',
      });
      const argv = ['sh', '-c', program, 'replace-kubelet'];
      const replace: Step = {
        id: 'upgrade-kubelets/replace',
        host: host.name,
        title: `upgrade the kubelet to ${version}`,
        action: {
          kind: 'command',
          argv,
          stdin: config.content,
          check: [...argv, '--check'],
          timeoutSeconds: 2100,
          once: true,
          hint: `the former kubelet was restored, and the node is still cordoned. On that host: journalctl -u kubelet -n 50. Then run trivet upgrade again, or go back: trivet upgrade --rollback`,
        },
      };
      const replaced = await replacedRuntime.plan(input);
      return [...(replaced.length > 0 ? replaced : await runtime.plan(input)), replace, ...programs];
    },
  };
}
