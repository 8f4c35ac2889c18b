/** What a finding of each check means, and how to see it. */

import { memberCommand } from '../member-problems.ts';
import { subjects } from './subjects.ts';

export interface Explanation {
  readonly means: string;
  /** Commands that work when pasted: `trivet` and `kubectl` on the operator's computer, others as root on the host of the finding. */
  readonly see: string;
}

/** Of the checks that status runs too. */
const ofStatus: Readonly<Record<string, Explanation>> = {
  'add-ons': {
    means: 'An add-on cannot be applied, or does not work fully. The control plane does not depend on it.',
    see: 'trivet addon list',
  },
  'stranded-pods': {
    means: 'The pod stays Pending until that node returns, or its claim is deleted.',
    see: 'kubectl get pods -A --field-selector status.phase=Pending',
  },
  workloads: { means: 'These workloads have pods or data on a node that is down.', see: 'kubectl get pods -A -o wide' },
  replicas: {
    means: 'Another failure may cost data. No node is rebooted, upgraded or removed until the replicas are back.',
    see: 'kubectl get pods -A -o wide',
  },
  'storage-hosts': { means: 'Pods on this host may not get their volumes.', see: 'systemctl status iscsid multipathd; ls /sys/module/rbd' },
  fencing: {
    means: 'The StatefulSets and volumes of a dead node wait for trivet fence.',
    see: 'journalctl -u trivet-fencing',
  },
  'released-volumes': {
    means: 'Its files stay on the node until you erase them. trivet past restore gives them back to the claim.',
    see: 'kubectl get persistentvolumes',
  },
  alerts: { means: 'Prometheus has sent this to the receivers of the cluster file.', see: 'trivet dashboard' },
  unfinished: {
    means: 'A command was interrupted, or has failed. The hosts may differ from one another until it is finished.',
    see: 'ls /var/lib/trivet/*.json /var/lib/trivet-backup/restore',
  },
  maintenance: {
    means: 'trivet has taken this host out of service: it accepts no pods, and may serve no clients.',
    see: 'cat /var/lib/trivet/maintenance.json',
  },
  reachable: {
    means: 'The host is off or cut off, or SSH refuses the login. Nothing else there was examined.',
    see: 'ping -c 3 HOST; ssh HOST',
  },
  crashes: { means: 'Kubernetes starts it again, at most five minutes later, and it ends the same way.', see: 'ls /var/log/pods' },
  'own-rights': {
    means: 'trivet can neither see nor change the objects of the cluster.',
    see: 'kubectl --kubeconfig /etc/kubernetes/admin.conf auth can-i list nodes',
  },
  repairs: { means: 'Hosts repair what they can without a loss, at most three times a day.', see: 'journalctl -u trivet-repair' },
  'same-data': {
    means:
      'The etcd on this host has lost its data and founded an empty cluster. Clients that reach this apiserver see none of your objects.',
    see: 'kubectl --kubeconfig /etc/kubernetes/kubelet.conf get service kubernetes -o yaml',
  },
  nodes: {
    means: 'Kubernetes starts no pods on a node that is missing or NotReady. Without an apiserver, the state of the nodes is unknown.',
    see: 'kubectl get nodes; kubectl describe node NAME',
  },
  services: { means: 'The host has dropped out of the cluster, or will soon.', see: 'systemctl status containerd kubelet keepalived' },
  'kernel-state': { means: 'Pods or Services are unreachable from this host.', see: '/usr/local/lib/trivet/kernel-state check' },
  apiservers: {
    means: 'This control-plane node serves no clients. While none of them does, running pods continue, but nothing can be changed.',
    see: "curl -k 'https://localhost:6443/readyz?verbose'",
  },
  controllers: {
    means: 'Another control-plane node does its work. When that one fails, no controllers work, or no new pods are scheduled.',
    see: 'kubectl -n kube-system get pods -l tier=control-plane -o wide',
  },
  'virtual-ip': {
    means: 'Clients do not reach the API, or reach a different host each time.',
    see: 'ip -br address; journalctl -u keepalived',
  },
  endpoint: { means: 'The kubelet there loses the API: within a minute its node is NotReady.', see: 'trivet endpoint check' },
  balancers: { means: 'The host uses only some of the apiservers, or none.', see: 'journalctl -u trivet-balancer -u trivet-care' },
  etcd: {
    means: 'etcd tolerates fewer failures than it should. Without a majority, the cluster refuses every change.',
    see: `${memberCommand} member list -w table; ${memberCommand} endpoint status --cluster -w table`,
  },
  certificates: {
    means: 'When a certificate expires, the component that uses it stops working. On the control plane, this stops the API.',
    see: 'trivet certs status',
  },
  'missing-files': {
    means: 'The control plane on this host may still run, because it has read the files. It fails after its next restart.',
    see: 'ls -l /etc/kubernetes /etc/kubernetes/pki /etc/kubernetes/pki/etcd',
  },
  backups: {
    means: 'The backups are getting older: a restore would lose more changes.',
    see: 'trivet backup list; journalctl -u trivet-backup -u trivet-recorder',
  },
  webhooks: {
    means: 'An admission webhook with failurePolicy: Fail is down, so the apiserver refuses every write that the webhook should see.',
    see: 'kubectl get validatingwebhookconfigurations,mutatingwebhookconfigurations',
  },
  starved: {
    means: 'Programs on this host wait for CPU time, memory or the disk. The control plane comes first; other pods are slow, or are ended.',
    see: 'grep . /proc/pressure/*; free -m',
  },
  'pod-start': { means: 'The node is Ready, so it gets pods, but they stay in ContainerCreating.', see: 'journalctl -u kubelet -n 50' },
  'pod-names': { means: 'Applications do not find each other, or what is outside the cluster.', see: 'cat /etc/resolv.conf' },
  'pod-traffic': {
    means: 'Nodes are Ready, but pods do not reach those on other nodes, or the DNS.',
    see: 'ip route show proto 201; tcpdump -ni any udp',
  },
  'network-policies': { means: 'Kubernetes accepts these policies, but all pods reach each other.', see: 'kubectl get networkpolicies -A' },
  'policy-packets': { means: 'The firewall of this node does not do what the NetworkPolicies say.', see: 'iptables -S | grep KUBE-POD-FW' },
  security: {
    means: 'The cluster lacks a protection of docs/security.md, or its level or key cannot change now.',
    see: 'trivet secrets status; cat /etc/kubernetes/manifests/*.yaml',
  },
  secrets: { means: 'A copy of etcd reveals Secrets, or the apiservers cannot read some.', see: 'trivet secrets status' },
  'personal-access': { means: 'Whoever may create a privileged pod is root on its node.', see: 'trivet access list' },
  leaders: { means: 'No new pods are scheduled, or no controllers work.', see: 'kubectl -n kube-system get leases' },
};

/** Of doctor --production. */
const ofProduction: Readonly<Record<string, Explanation>> = {
  'one-failure': { means: 'Pods keep running then, but nothing replaces one that ends.', see: 'trivet status' },
  'off-site': { means: 'A fire, or an intruder, takes the backups with the cluster.', see: 'trivet backup list' },
  rehearsal: { means: 'Nobody knows whether the copies can be fetched, and whether your key opens them.', see: 'trivet backup list' },
  'alert-receivers': { means: 'The first failure goes unnoticed, and the second one stops the cluster.', see: 'trivet addon list' },
  'single-disks': { means: 'These data end with that disk. No backup of trivet has them.', see: 'kubectl get persistentvolumes' },
  'single-replicas': { means: 'Each reboot, upgrade or failure of that node interrupts them.', see: 'kubectl get pods -A -o wide' },
  'shared-credentials': {
    means: 'Whoever uses the kubeconfig of trivet up is kubernetes-admin in the audit log, and cannot be locked out.',
    see: 'trivet access list',
  },
  'ingress-certificates': { means: 'Browsers refuse that site, now or soon.', see: 'kubectl describe ingresses -A' },
};

export const explanations: Readonly<Record<string, Explanation>> = { ...ofStatus, ...ofProduction, ...subjects };
