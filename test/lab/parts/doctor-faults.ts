/** Faults that doctor must name, planted on a cluster of three control-plane nodes and a worker with the scheme vip-on-masters. */

export interface DoctorFault {
  /** Faults of one group are planted together; they do not hide each other. */
  readonly group: 'files' | 'keepalived' | 'running' | 'by-hand' | 'etcd' | 'vrrp' | 'copies';
  readonly on: 'm1' | 'm2' | 'm3' | 'w1';
  /** Shell commands. */
  readonly plant: string;
  readonly undo: string;
  /** The check that names it, and its message. */
  readonly check: string;
  readonly says: RegExp;
  /** Other checks that may report the consequences. */
  readonly also?: readonly string[];
}

const admin = 'kubectl --kubeconfig /etc/kubernetes/admin.conf';
const etcdctl =
  'etcdctl --endpoints=https://127.0.0.1:2379 --cacert=/etc/kubernetes/pki/etcd/ca.crt --cert=/etc/kubernetes/pki/etcd/server.crt --key=/etc/kubernetes/pki/etcd/server.key';
const alarm = (action: string) =>
  `id=$(${etcdctl} endpoint status -w json | grep -oE '"member_id":[0-9]+' | cut -d : -f 2); curl -sf --cacert /etc/kubernetes/pki/etcd/ca.crt --cert /etc/kubernetes/pki/etcd/server.crt --key /etc/kubernetes/pki/etcd/server.key https://127.0.0.1:2379/v3/maintenance/alarm -d "{\\"action\\":\\"${action}\\",\\"memberID\\":\\"$id\\",\\"alarm\\":\\"NOSPACE\\"}"`;

let copies = 0;

/** Changes a file by a command that gets its path, and puts the original back. Neither creates another inode, so that mounts stay. */
function changed(path: string, command: string) {
  copies += 1;
  const copy = `/root/planted-${copies}`;
  return { plant: `cp -p ${path} ${copy}; ${command}`, undo: `cat ${copy} > ${path}; rm ${copy}` };
}

const sed = (path: string, script: string) =>
  changed(path, `cp -p ${path} /root/sed; sed -E '${script}' /root/sed > ${path}; rm /root/sed`);

function created(path: string, content: string) {
  return { plant: `mkdir -p ${path.slice(0, path.lastIndexOf('/'))}; printf '%b' '${content}' > ${path}`, undo: `rm -f ${path}` };
}

const keepalived = '/etc/keepalived/keepalived.conf';

export const doctorFaults: readonly DoctorFault[] = [
  // Nothing notices these before the next start, boot or failure.
  {
    group: 'files',
    on: 'w1',
    plant: 'systemctl disable kubelet',
    undo: 'systemctl enable kubelet',
    check: 'units',
    says: /kubelet.service runs, but does not start at boot/,
  },
  {
    group: 'files',
    on: 'm2',
    plant: 'systemctl disable keepalived',
    undo: 'systemctl enable keepalived',
    check: 'units',
    says: /keepalived.service runs, but does not/,
  },
  {
    group: 'files',
    on: 'w1',
    ...sed('/etc/hosts', '/apiserver.cluster.local/d'),
    check: 'endpoint-name',
    says: /cannot resolve the endpoint's name/,
    // If the kubelet must connect again meanwhile.
    also: ['nodes'],
  },
  {
    group: 'files',
    on: 'm3',
    ...sed('/etc/hosts', 's/.* apiserver.cluster.local/192.0.2.11 apiserver.cluster.local/'),
    check: 'endpoint-name',
    says: /resolves to 192.0.2.11 instead of/,
  },
  {
    group: 'files',
    on: 'm1',
    plant:
      "mkdir -p /etc/cloud/templates; ln -s /bin/true /usr/bin/cloud-init; echo 'manage_etc_hosts: true' > /etc/cloud/cloud.cfg; echo '127.0.0.1 localhost' > /etc/cloud/templates/hosts.debian.tmpl",
    undo: 'rm -rf /etc/cloud /usr/bin/cloud-init',
    check: 'endpoint-name',
    says: /cloud-init rewrites/,
  },
  {
    group: 'files',
    on: 'm2',
    ...changed('/etc/resolv.conf', ': > /etc/resolv.conf'),
    check: 'name-servers',
    says: /there is no name server/,
  },
  {
    group: 'files',
    on: 'm3',
    ...changed('/etc/resolv.conf', 'echo nameserver 127.0.0.1 > /etc/resolv.conf'),
    check: 'name-servers',
    says: /is the host itself/,
  },
  {
    group: 'files',
    on: 'w1',
    ...changed('/etc/resolv.conf', 'echo nameserver 10.100.0.53 > /etc/resolv.conf'),
    check: 'address-ranges',
    says: /name server \(10.100.0.53\) is in the range of Services/,
  },
  {
    group: 'files',
    on: 'w1',
    ...created('/etc/sysctl.d/99-hardening.conf', 'net.ipv4.ip_forward = 0\\n'),
    check: 'sysctls',
    says: /99-hardening.conf sets net.ipv4.ip_forward to 0/,
  },
  {
    group: 'files',
    on: 'w1',
    ...created('/etc/default/kubelet', 'KUBELET_EXTRA_ARGS=--container-runtime=remote\\n'),
    check: 'kubelet-flags',
    says: /sets --container-runtime/,
  },
  {
    group: 'files',
    on: 'm1',
    plant: 'chmod 644 /etc/kubernetes/admin.conf',
    undo: 'chmod 600 /etc/kubernetes/admin.conf',
    check: 'keys',
    says: /every user .*admin.conf/,
  },
  {
    group: 'files',
    on: 'm3',
    ...changed('/etc/kubernetes/pki/sa.pub', 'echo >> /etc/kubernetes/pki/sa.pub'),
    check: 'keys',
    says: /sa.pub differs from that of m1, m2/,
  },
  {
    group: 'files',
    on: 'w1',
    ...sed('/etc/kubernetes/kubelet.conf', 's|server: .*|server: https://192.0.2.11:6443|'),
    check: 'endpoint-agreement',
    says: /kubelet.conf uses .*: m1 alone/,
  },
  {
    group: 'files',
    on: 'm1',
    plant: `${admin} -n kube-public get configmap cluster-info -o yaml > /root/info; sed 's|server: .*|server: https://192.0.2.12:6443|' /root/info | ${admin} replace --force -f -`,
    undo: `${admin} replace --force -f /root/info`,
    check: 'endpoint-agreement',
    says: /cluster-info .* names https:\/\/192.0.2.12:6443/,
  },
  {
    group: 'files',
    on: 'm1',
    plant: "echo '/dev/sdz2 none swap sw 0 0' >> /etc/fstab",
    undo: "sed -i '/sdz2/d' /etc/fstab",
    check: 'swap',
    says: /swap returns at the next boot/,
  },
  {
    group: 'files',
    on: 'w1',
    plant: `printf '[Service]\\nExecStart=true\\n[Install]\\nWantedBy=multi-user.target\\n' > /etc/systemd/system/nftables.service
echo 'flush ruleset' >> /etc/nftables.conf; systemctl enable nftables`,
    undo: 'systemctl disable nftables; rm /etc/systemd/system/nftables.service /etc/nftables.conf',
    check: 'firewall-reload',
    says: /nftables.service is enabled/,
  },
  {
    group: 'files',
    on: 'm2',
    plant: "printf '#!/bin/sh\\necho Kubernetes v1.99.0\\n' > /usr/local/sbin/kubelet; chmod +x /usr/local/sbin/kubelet",
    undo: 'rm /usr/local/sbin/kubelet',
    check: 'versions',
    says: /after its next restart it is v1.99.0, newer/,
  },
  {
    group: 'files',
    on: 'm3',
    ...sed('/etc/containerd/config.toml', 's/registry.k8s.io.pause/k8s.gcr.io\\/pause/'),
    check: 'container-runtime',
    says: /pause image from k8s.gcr.io/,
  },
  {
    group: 'files',
    on: 'm1',
    plant: `${admin} cordon w1`,
    undo: `${admin} uncordon w1`,
    check: 'node-state',
    says: /the node is cordoned/,
  },
  {
    group: 'files',
    on: 'm1',
    plant: 'kubeadm token create --ttl 0 > /root/token 2> /dev/null',
    undo: 'kubeadm token delete "$(cut -d . -f 1 /root/token)"; rm /root/token',
    check: 'join-tokens',
    says: /a bootstrap token never expires/,
  },
  {
    group: 'files',
    on: 'm2',
    // The second subnet of the lab stays within reach.
    plant: 'ip route show default > /root/route; ip route add 198.51.100.0/24 via 192.0.2.1; ip route del default',
    undo: 'ip route add $(cat /root/route); ip route del 198.51.100.0/24',
    check: 'routes',
    says: /there is no default route/,
  },
  {
    group: 'files',
    on: 'm2',
    ...changed('/etc/machine-id', 'echo 00000000000000000000000000000001 > /etc/machine-id'),
    check: 'duplicates',
    says: /m2, m3 have the same machine id/,
  },
  {
    group: 'files',
    on: 'm3',
    ...changed('/etc/machine-id', 'echo 00000000000000000000000000000001 > /etc/machine-id'),
    check: 'duplicates',
    says: /m2, m3 have the same machine id/,
  },

  // keepalived reads its file at a reload only.
  {
    group: 'keepalived',
    on: 'm1',
    ...sed(keepalived, 's/advert_int .*/advert_int 3/'),
    check: 'keepalived',
    says: /advert_int .* differs: 3 on m1/,
  },
  {
    group: 'keepalived',
    on: 'm1',
    ...sed(keepalived, 's/state BACKUP/state MASTER/'),
    check: 'keepalived',
    says: /nopreempt has no effect with state MASTER/,
  },
  {
    group: 'keepalived',
    on: 'm2',
    ...sed(keepalived, 's/virtual_router_id .*/virtual_router_id 51/'),
    check: 'keepalived',
    says: /virtual_router_id .* differs: .*51 on m2/,
  },
  {
    group: 'keepalived',
    on: 'm2',
    ...sed(keepalived, 's/^( *interface) .*/\\1 ens33/'),
    check: 'keepalived',
    says: /there is no interface ens33/,
  },
  { group: 'keepalived', on: 'm3', ...sed(keepalived, '/^ *192.0.2.12$/d'), check: 'keepalived', says: /unicast_peer lacks m2/ },
  {
    group: 'keepalived',
    on: 'm3',
    ...sed(keepalived, 's/priority [0-9]+/priority 165/'),
    check: 'keepalived',
    says: /have the same priority 165/,
  },

  // Services that stopped, and rules that are gone or in the way.
  {
    group: 'running',
    on: 'm3',
    plant: 'systemctl stop trivet-etcd-watch',
    undo: 'systemctl start trivet-etcd-watch',
    check: 'units',
    says: /trivet-etcd-watch.service is not running/,
  },
  {
    group: 'running',
    on: 'w1',
    plant: 'systemctl stop trivet-kernel-state',
    undo: 'systemctl start trivet-kernel-state',
    check: 'kernel-state',
    says: /trivet-kernel-state.service is not running/,
  },
  {
    group: 'running',
    on: 'w1',
    plant: 'nft delete table ip trivet-pods',
    undo: 'systemctl reload trivet-pod-routes',
    check: 'kernel-state',
    // Together with the rule that the next fault makes necessary.
    says: /missing.*table ip trivet-pods/,
  },
  {
    group: 'running',
    on: 'w1',
    plant: "nft add table ip closed; nft 'add chain ip closed FORWARD { type filter hook forward priority 0; policy drop; }'",
    undo: 'nft delete table ip closed',
    check: 'forwarding',
    // The webhook of lab fill runs there.
    also: ['pod-traffic', 'webhooks'],
    says: /the firewall drops forwarded packets \(ip closed FORWARD\)/,
  },
  {
    group: 'running',
    on: 'w1',
    plant:
      "nft add table inet fw; nft 'add chain inet fw in { type filter hook input priority 0; }'; nft add rule inet fw in ip saddr 192.0.2.11 tcp dport 10250 drop",
    undo: 'nft delete table inet fw',
    check: 'ports',
    says: /gets no answer from w1 on TCP port 10250 \(kubelet\)/,
  },
  {
    group: 'running',
    on: 'm1',
    plant: `${admin} -n kube-system get deployment coredns -o 'jsonpath={.spec.replicas}' > /root/replicas; ${admin} -n kube-system scale deployment coredns --replicas=0`,
    undo: `${admin} -n kube-system scale deployment coredns --replicas=$(cat /root/replicas); ${admin} -n kube-system rollout status deployment coredns --timeout=60s`,
    check: 'addons',
    says: /DNS is scaled to 0 replicas/,
    also: ['drift'],
  },
  {
    group: 'running',
    on: 'm2',
    plant: `${etcdctl} member add ghost --learner --peer-urls=https://192.0.2.99:2380`,
    undo: `${etcdctl} member remove "$(${etcdctl} member list | grep 192.0.2.99 | cut -d , -f 1)"`,
    check: 'etcd',
    says: /etcd still counts .*192.0.2.99/,
  },
  {
    group: 'running',
    on: 'm3',
    plant: 'systemctl stop kubelet',
    undo: 'systemctl start kubelet',
    check: 'services',
    says: /kubelet is not running/,
    also: ['nodes', 'addons', 'ports'],
  },

  // A load balancer as articles describe it.
  {
    group: 'by-hand',
    on: 'w1',
    plant: `mkdir -p /etc/haproxy; printf '%s\\n' defaults ' timeout client 10m' ' timeout server 10m' 'listen kube_master' ' bind 127.0.0.1:6443' ' server m1 192.0.2.11:6443 check inter 10s fall 2' ' server m2 192.0.2.12:6443 check inter 10s fall 2' > /etc/haproxy/haproxy.cfg
printf '[Service]\\nExecStart=/bin/sleep infinity\\n' > /run/systemd/system/haproxy.service; systemctl daemon-reload; systemctl start haproxy`,
    undo: 'systemctl stop haproxy; rm -r /run/systemd/system/haproxy.service /etc/haproxy; systemctl daemon-reload',
    check: 'balancer-files',
    says: /haproxy does not know the control-plane node m3/,
    also: ['balancer-files'],
  },

  // etcd refuses writes meanwhile, so leases are not renewed.
  {
    group: 'etcd',
    on: 'm1',
    plant: alarm('ACTIVATE'),
    undo: alarm('DEACTIVATE'),
    check: 'etcd-state',
    says: /alarm NOSPACE/,
    also: ['leaders', 'nodes', 'apiservers', 'etcd'],
  },

  // The host that is cut off takes the address too.
  {
    group: 'vrrp',
    on: 'm2',
    plant:
      "nft add table inet fw; nft 'add chain inet fw in { type filter hook input priority 0; }'; nft add rule inet fw in ip protocol 112 drop",
    undo: 'nft delete table inet fw',
    check: 'vrrp-filter',
    says: /the firewall drops VRRP/,
    also: ['virtual-ip', 'endpoint'],
  },

  // The kubelet restarts the pods of these.
  {
    group: 'copies',
    on: 'm2',
    plant: 'cp /etc/kubernetes/manifests/kube-scheduler.yaml /etc/kubernetes/manifests/kube-scheduler.yaml.bak',
    undo: 'rm /etc/kubernetes/manifests/kube-scheduler.yaml.bak',
    check: 'static-pods',
    says: /kube-scheduler.yaml and kube-scheduler.yaml.bak .* both define kube-scheduler/,
    also: ['leaders'],
  },
  {
    group: 'copies',
    on: 'm3',
    plant: 'mv /etc/kubernetes/manifests/kube-scheduler.yaml /root/',
    undo: 'mv /root/kube-scheduler.yaml /etc/kubernetes/manifests/',
    check: 'static-pods',
    says: /there is no static pod kube-scheduler/,
    also: ['leaders', 'controllers'],
  },
  {
    group: 'copies',
    on: 'm1',
    ...sed('/etc/kubernetes/manifests/kube-controller-manager.yaml', 's/^( *)- --leader-elect=true/&\\n\\1- --v=1/'),
    check: 'static-pods',
    says: /kube-controller-manager has --v=1 on m1 only/,
    also: ['leaders'],
  },
];
