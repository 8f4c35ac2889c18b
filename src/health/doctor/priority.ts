/** Subject: the control plane comes before pods, and a slow etcd restarts no apiserver. */

import { comesFirst, priorityProgram } from '../../components/priority/priority.ts';
import { type Subject, warning } from './subject.ts';

export const priority: Subject = {
  means: 'Busy pods can starve the control plane or the kubelet of this host, so that healthy components are restarted.',
  see: `${priorityProgram} check; systemctl status trivet-priority`,
  reads: {
    priority: `if [ -x ${priorityProgram} ]; then ${priorityProgram} check; elif [ -e /var/lib/kubelet/config.yaml ]; then echo absent; fi`,
    'etcd-in-probes': "grep -E '^ +path: /livez$' /etc/kubernetes/manifests/kube-apiserver.yaml",
  },
  judge: ({ cluster, hosts }) =>
    hosts.flatMap(({ host, isNode, lines }) => {
      if (!isNode || !comesFirst(cluster, host)) return [];
      const lacking = lines('priority');
      const weights = lacking.includes('absent')
        ? warning(host.name, 'nothing gives the control plane and the kubelet CPU time before pods', 'trivet up')
        : warning(host.name, `these cgroups lack their CPU weight: ${lacking.join(', ')}`, 'trivet up; journalctl -u trivet-priority');
      const probes = warning(
        host.name,
        'the kubelet restarts the apiserver when etcd is slow',
        'set spec.controlPlaneFirst to true, and run trivet up: it restarts one apiserver at a time',
      );
      return [...(lacking.length > 0 ? [weights] : []), ...(lines('etcd-in-probes').length > 0 ? [probes] : [])];
    }),
};
