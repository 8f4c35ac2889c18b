/** What trivet's systemd units on the hosts are for. Source of docs/reference/units.md. */

export interface UnitExplanation {
  /** The same as its Description, without "trivet: ". */
  readonly does: string;
  readonly hosts: string;
  /** What happens while it is stopped. */
  readonly stopped: string;
}

const controlPlane = 'control-plane nodes';
const vipHosts = 'hosts that can hold the virtual IP';
const renewal = 'No certificate is renewed. `trivet status` warns at once, and clients fail when the certificates expire.';
const unaware =
  'Nothing changes at first. If the cluster removes this host while it is out of reach, it does not notice, and may claim the virtual IP.';

const unfence = {
  does: 'lifts the fence of nodes that have booted since',
  hosts: 'control-plane nodes, with `fencing` or after `trivet fence`',
};

const repair = {
  does: 'repairs etcd, the kubelet and containerd',
  hosts: 'nodes and hosts with the role `etcd`, unless `repair: false`',
};

/** All units that trivet installs, by name. */
export const units: Readonly<Record<string, UnitExplanation>> = {
  'trivet-api-gate.service': {
    does: 'closes the apiserver to clients while it has no etcd',
    hosts: 'control-plane nodes with an etcd member, if there are several',
    stopped: 'If the etcd member of this host fails, clients stay connected to its apiserver, and get errors or no answer.',
  },
  'trivet-approver.service': {
    does: 'approves the serving certificates of known kubelets',
    hosts: 'control-plane nodes, with a security level or the add-on metrics-server',
    stopped: 'The other control-plane nodes approve them. Without any, a new kubelet serves no logs and no metrics.',
  },
  'trivet-backup.service': {
    does: 'backs up etcd and the keys of the cluster',
    hosts: 'control-plane nodes, unless etcd is your own',
    stopped: 'The running backup is cancelled. The timer starts the next one.',
  },
  'trivet-priority.service': {
    does: 'serves the control plane and the kubelet before pods',
    hosts: 'control-plane nodes and workers, unless `controlPlaneFirst: false`',
    stopped: 'Kubernetes’ own weights apply again: busy pods can starve etcd, the apiserver and the kubelet.',
  },
  'trivet.slice': {
    does: 'work that can wait',
    hosts: 'control-plane nodes, unless `controlPlaneFirst: false`',
    stopped: 'A running backup and the recorder stop with it.',
  },
  'trivet-recorder.service': {
    does: 'copies backups and changes of etcd to the storage',
    hosts: 'control-plane nodes, with spec.backup.copies.url',
    stopped: 'The backups of this host are copied later. Another host records the changes.',
  },
  'trivet-backup.timer': {
    does: 'backs up etcd and the keys of the cluster',
    hosts: 'control-plane nodes, unless etcd is your own',
    stopped: 'This host makes no more backups.',
  },
  'trivet-balancer.service': {
    does: 'balances connections over the apiservers',
    hosts: 'hosts on which the scheme runs haproxy or nginx',
    stopped: 'The virtual IP moves to another host. With `local-proxy`, this node loses the API; its pods continue to run.',
  },
  'trivet-care.service': {
    does: 'keeps a virtual address pointing at healthy backends',
    hosts: 'control-plane nodes and workers with the scheme `local-care`',
    stopped:
      'The kernel keeps the last rules: this node still connects to apiservers that have failed since. With `local-care/proxy`, it loses the API.',
  },
  'trivet-conntrack.service': {
    does: 'forgets unanswered connections after 3 s',
    hosts: 'control-plane nodes and workers, with `nodeFailover: fast`',
    stopped: 'For two minutes after a dead pod has left its Service, a few new connections still go to it.',
  },
  'trivet-ephemeral-volumes.service': {
    does: 'lets Kubernetes delete the ephemeral volumes of local-path',
    hosts: 'control-plane nodes, with the add-on local-path',
    stopped: 'The timer starts it again within a minute.',
  },
  'trivet-ephemeral-volumes.timer': {
    does: 'lets Kubernetes delete the ephemeral volumes of local-path',
    hosts: 'control-plane nodes, with the add-on local-path',
    stopped: 'If it is stopped on all of them, new ephemeral volumes stay on the disks after their pods.',
  },
  'trivet-etcd.service': {
    does: 'etcd member',
    hosts: 'hosts with the role `etcd`',
    stopped: 'One member is missing. Without a majority of the members, the cluster accepts no changes.',
  },
  'trivet-etcd-founded.service': {
    does: 'keeps etcd from starting without its data',
    hosts: 'control-plane nodes with a stacked etcd; it runs before the kubelet',
    stopped: 'If it is disabled, a member that has lost its data in a power cut may found an empty cluster, or lose the last writes.',
  },
  'trivet-etcd-watch.service': {
    does: 'resets connections to etcd members that no longer answer',
    hosts: 'hosts with an etcd member, if there are several, and control-plane nodes that use them',
    stopped: 'After a power cut or a network failure, apiservers and etcd may wait for up to a minute for members that no longer answer.',
  },
  'trivet-fence.service': {
    does: 'stops serving once the cluster has removed this host',
    hosts: 'control-plane nodes, if there are several',
    stopped: unaware,
  },
  'trivet-fence-balancer.service': {
    does: 'releases the VIP once the cluster has removed this host',
    hosts: 'hosts with the role `lb`',
    stopped: unaware,
  },
  'trivet-fencing.service': {
    does: 'fences nodes that are cut off',
    hosts: 'control-plane nodes and workers, with `fencing`',
    stopped:
      'This node is not fenced. While pods run and the API is down, it does not stop; if it is killed then, an armed watchdog resets the node.',
  },
  'trivet-unfence.service': { ...unfence, stopped: 'The timer starts it again within 10 s.' },
  'trivet-unfence.timer': { ...unfence, stopped: 'If it is stopped on all of them, a fenced node accepts no pods after its boot.' },
  'trivet-kernel-state.service': {
    does: 'restores routes, firewall tables and sysctls that other programs remove',
    hosts: 'all hosts, except those with etcd only',
    stopped:
      'Nothing changes at first. If another program reloads the firewall or the routes, Services and pods on this host stop working.',
  },
  'trivet-lvs.service': {
    does: 'prepares the kernel for the virtual server of the VIP',
    hosts: 'load balancers with LVS',
    stopped: 'Connections through this host fail while it holds the virtual IP.',
  },
  'trivet-metrics.service': {
    does: 'serves the metrics of this host to Prometheus',
    hosts: 'all hosts, with the add-on monitoring',
    stopped: 'Prometheus takes this host and its components for dead, and sends alerts.',
  },
  'trivet-node-lease.service': {
    does: 'renews the lease of the node while its kubelet is late',
    hosts: 'control-plane nodes, with `nodeFailover: fast`',
    stopped:
      'If the apiserver or the kubelet of this host pauses for 12 s, the node becomes NotReady, and 15 s later its pods are evicted.',
  },
  'trivet-pod-routes.service': {
    does: 'routes to the pods of other nodes',
    hosts: 'control-plane nodes and workers, with the built-in pod network',
    stopped: 'The routes are removed: pods on this host no longer reach those on other nodes, nor other networks.',
  },
  'trivet-renew-control-plane-certificates.service': {
    does: 'renews the certificates of the control plane before they end',
    hosts: controlPlane,
    stopped: 'The running renewal is cancelled. The timer starts the next one within an hour.',
  },
  'trivet-renew-control-plane-certificates.timer': {
    does: 'renews the certificates of the control plane before they end',
    hosts: controlPlane,
    stopped: renewal,
  },
  'trivet-renew-etcd-certificates.service': {
    does: 'renews the certificates of etcd before they end',
    hosts: 'hosts with the role `etcd`',
    stopped: 'The running renewal is cancelled. The timer starts the next one within an hour.',
  },
  'trivet-renew-etcd-certificates.timer': {
    does: 'renews the certificates of etcd before they end',
    hosts: 'hosts with the role `etcd`',
    stopped: renewal,
  },
  'trivet-repair.service': { ...repair, stopped: 'The running repair is interrupted, and continues within a minute.' },
  'trivet-repair.timer': { ...repair, stopped: 'etcd is not defragmented, and a hung kubelet or containerd is not restarted.' },
  'trivet-shutdown.service': {
    does: 'gives containers their grace period at a shutdown',
    hosts: 'control-plane nodes and workers',
    stopped: 'At the next shutdown, systemd kills the containers without their preStop hooks, after the network has gone.',
  },
  'trivet-vip-watch.service': {
    does: 'decides whether this host may hold the VIP',
    hosts: `${vipHosts}, except with LVS`,
    stopped: 'The last decision stands: the virtual IP stays on this host even if its apiserver fails.',
  },
  'trivet-vrrp-filter.service': {
    does: 'accepts VRRP only from the configured peers',
    hosts: vipHosts,
    stopped: 'Any host in the network can claim the virtual IP.',
  },
};

/** Units that exist for a while. @internal */
export const temporaryUnits: Readonly<Record<string, UnitExplanation>> = {
  'trivet-drill-agent-ID.service': {
    does: 'acts as a client during a drill or an upgrade',
    hosts: 'hosts of `trivet drill run --clients-on`; one node in an upgrade',
    stopped: 'The drill lacks the results of these clients.',
  },
  'trivet-drill-undo-ID.timer': {
    does: 'undoes the fault of a drill, even if your computer dies',
    hosts: 'the host of the fault',
    stopped: 'The fault may remain. Leave it alone, or start the service of the same name to undo the fault now.',
  },
  'trivet-unpin-vip.timer': {
    does: 'starts trivet-vip-watch again after 20 minutes',
    hosts: `${vipHosts}, while control-plane nodes join`,
    stopped: 'If `trivet up` does not finish, nothing watches the virtual IP on this host until it boots or `up` runs again.',
  },
};
