/** Phase: joins the other control-plane nodes with kubeadm join, phase by phase, so that an interrupted join resumes. */

import { masters } from '../../model/cluster.ts';
import type { Phase } from '../../model/phase.ts';
import { Secret } from '../../model/secret.ts';
import { fileSteps } from '../control-plane-files/control-plane-files.ts';
import { machineId } from '../host/removal-record.ts';
import { removeStep } from '../steps.ts';
import { copyCertificates } from './copy-certificates.ts';
import { founder } from './first-master.ts';
import { joinEtcd } from './join-etcd.ts';
import { certificateKey, clusterCa, joinToken } from './join-secrets.ts';
import { joinTogether } from './join-together.ts';
import { completedMaster, joinFileSteps, kubeadmJoinPhase, kubeadmJoinRest, kubeadmPreflight } from './joining.ts';
import { uploadCertsDocuments } from './kubeadm-config.ts';
import { kubeletRestartedMarker } from './kubeadm-undo.ts';
import { kubectl } from './kubectl.ts';
import { kubernetesState } from './kubernetes-state.ts';
import { readmitted } from './readmission.ts';
import { securitySteps } from './security/level-steps.ts';

/**
 * In parallel, which saves the time of certificates, kubelets and images. They join etcd one after another.
 */
export const joinMasters: Phase = {
  name: 'join-masters',
  summary: 'join the other control-plane nodes',
  usualSeconds: 30,
  hosts: masters,
  plan: async (input) => {
    const { cluster, host, read } = input;
    if ((await read(host, kubernetesState)).completed) return [];
    const master = await completedMaster(cluster, read);
    // A dry run of a new cluster: the founder is planned by its own phase.
    if (master === undefined && host === (await founder(cluster, read))) return [];
    const machine = await read(host, machineId);
    if (master !== undefined && machine !== '') await read(master, readmitted(host.name, machine));
    const copied = cluster.certificates === 'copy' ? await copyCertificates(input, master) : undefined;
    const [token, ca, key] =
      master === undefined
        ? []
        : await Promise.all([
            read(master, joinToken),
            read(master, clusterCa),
            ...(copied === undefined ? [read(master, certificateKey(uploadCertsDocuments(cluster)))] : []),
          ]);
    const { open, close } = joinFileSteps('join-masters', {
      cluster,
      host,
      token,
      ca,
      certificateKey: copied === undefined ? (key ?? new Secret('created when needed')) : undefined,
    });
    const phase = (name: string, title: string, check: string) => kubeadmJoinPhase(host, 'join-masters', name, title, check);
    return [
      ...fileSteps(cluster, host, 'join-masters'),
      ...(await securitySteps(input, 'join-masters')),
      ...open,
      ...(copied ?? []),
      kubeadmPreflight(
        cluster,
        host,
        'join-masters',
        copied === undefined ? '/etc/kubernetes/pki/ca.crt' : '/etc/kubernetes/pki/apiserver.crt',
      ),
      phase(
        'control-plane-prepare all',
        'certificates, kubeconfigs and manifests',
        'test -s /etc/kubernetes/manifests/kube-scheduler.yaml',
      ),
      phase('kubelet-start', 'start the kubelet', kubeletStarted),
      ...(await joinTogether(input)),
      // An external etcd already has its members.
      ...(cluster.etcd.name === 'stacked' ? [joinEtcd(cluster, host, etcdJoined(host.internalAddress))] : []),
      {
        id: 'join-masters/serving',
        host: host.name,
        title: 'wait until the apiserver on this host serves',
        action: {
          kind: 'wait',
          argv: ['sh', '-c', serving(host.internalAddress)],
          everySeconds: 0.3,
          deadlineSeconds: 600,
          hint: joinHint,
        },
      },
      // The kubelet requests its certificate from its own apiserver and doubles the pause after each failure: without a restart up to 16 s
      // are lost. It writes kubelet.conf before it has the certificate.
      {
        id: 'join-masters/kubelet-again',
        host: host.name,
        title: 'restart the kubelet to request its certificate now',
        action: {
          kind: 'command',
          argv: ['sh', '-ec', `systemctl restart kubelet.service; touch ${kubeletRestartedMarker}`],
          check: ['sh', '-c', `test -s ${kubeletClientCertificate} || test -e ${kubeletRestartedMarker}`],
          timeoutSeconds: 60,
          hint: joinHint,
        },
      },
      kubeadmJoinRest(
        host,
        'join-masters',
        ['preflight', 'control-plane-prepare', 'kubelet-start', 'etcd-join'],
        `${kubeletBootstrapped} && ${hasRoleLabel(host.name)}`,
      ),
      removeStep(host, 'join-masters/clean-mark', kubeletRestartedMarker, 'remove the restart marker'),
      ...close,
    ];
  },
};

/** A link to the kubelet's client certificate and its key. */
const kubeletClientCertificate = '/var/lib/kubelet/pki/kubelet-client-current.pem';

export const kubeletStarted =
  'test -s /var/lib/kubelet/kubeadm-flags.env && systemctl -q is-active kubelet && { test -s /etc/kubernetes/kubelet.conf || test -s /etc/kubernetes/bootstrap-kubelet.conf; }';

export const kubeletBootstrapped = 'test -s /etc/kubernetes/kubelet.conf && test ! -e /etc/kubernetes/bootstrap-kubelet.conf';

function etcdJoined(address: string): string {
  return `test -s /etc/kubernetes/manifests/etcd.yaml && etcdctl --command-timeout=3s --endpoints=https://${address}:2379 --cacert=/etc/kubernetes/pki/etcd/ca.crt --cert=/etc/kubernetes/pki/etcd/server.crt --key=/etc/kubernetes/pki/etcd/server.key endpoint status -w json | grep -q '"leader"' && etcdctl --command-timeout=3s --endpoints=https://${address}:2379 --cacert=/etc/kubernetes/pki/etcd/ca.crt --cert=/etc/kubernetes/pki/etcd/server.crt --key=/etc/kubernetes/pki/etcd/server.key member list | grep -F 'https://${address}:2380' | grep -q ', false$'`;
}

function hasRoleLabel(node: string): string {
  return `${kubectl} get node ${node} -o 'jsonpath={.metadata.labels}' | grep -q 'node-role.kubernetes.io/control-plane'`;
}

function serving(address: string): string {
  return `curl -sf --noproxy '*' -o /dev/null --max-time 3 --cacert /etc/kubernetes/pki/ca.crt https://${address}:6443/readyz`;
}

const joinHint = 'inspect the host: journalctl -u kubelet -n 50; tail /var/log/pods/kube-system_*/*/*.log';
