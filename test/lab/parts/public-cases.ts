/** Faults that users of other tools have reported, as they are planted on a lab. Each names a report of its kind. */

export interface PublicCase {
  readonly name: string;
  readonly on: string;
  /** Shell commands. */
  readonly plant: string;
  /** The one error of status, with its remedy. */
  readonly says: RegExp;
  /** The command of trivet that the remedy names; or shell commands that do as it says. */
  readonly cure: readonly string[] | string;
}

const [up, fix] = [['up'], ['doctor', '--fix']];
const admin = 'kubectl --kubeconfig /etc/kubernetes/admin.conf -n kube-system';
const restartRuntime = 'systemctl restart --no-block containerd kubelet';
const manifest = '/etc/kubernetes/manifests/kube-apiserver.yaml';
const dropped = (rule: string) => ({
  plant: `nft 'table ip planted { chain out { type filter hook forward priority -5; ${rule} drop; }; }'`,
  cure: 'nft delete table ip planted',
});
const moved = (path: string) => ({ plant: `mv ${path} /root/planted`, cure: up });
const corefile = (script: string) => {
  const put = `${admin} patch configmap coredns --patch-file /dev/stdin && ${admin} delete pods -l k8s-app=kube-dns --grace-period 1`;
  const save = `${admin} get configmap coredns -o 'jsonpath={"{"}"data":{.data}{"}"}' > /root/corefile`;
  return { plant: `${save}; sed '${script}' /root/corefile | ${put}`, cure: `< /root/corefile ${put}` };
};
const sandboxImage = `$(sed -n 's/^ *sandbox = "\\(.*\\)"/\\1/p' /etc/containerd/config.toml)`;
const leftWebhook = {
  ...{ apiVersion: 'admissionregistration.k8s.io/v1', kind: 'ValidatingWebhookConfiguration', metadata: { name: 'left' } },
  webhooks: [
    {
      ...{ name: 'left.example.org', admissionReviewVersions: ['v1'], sideEffects: 'None', failurePolicy: 'Fail' },
      clientConfig: { service: { name: 'gone', namespace: 'default' } },
      rules: [{ apiGroups: [''], apiVersions: ['v1'], operations: ['CREATE'], resources: ['pods'] }],
    },
  ],
};

export const publicCases: readonly PublicCase[] = [
  {
    name: 'the pause image is deleted offline (k3s-io/k3s#1552)',
    on: 'w1',
    plant: `ctr -n k8s.io images rm ${sandboxImage}`,
    says: /cannot start pods: image .*pause.*not found; trivet up/,
    cure: up,
  },
  {
    name: 'runc cannot be run (labring/sealos#4877)',
    on: 'w1',
    plant: 'chmod -x "$(dirname "$(readlink /proc/$(pidof -s containerd)/exe)")/runc"',
    says: /cannot start pods: .*runc.*; trivet up/,
    cure: up,
  },
  {
    name: 'a CNI plugin is missing (k0sproject/k0s#582)',
    on: 'w1',
    ...moved('/opt/cni/bin/loopback'),
    says: /loopback is missing.*; trivet up/,
  },
  {
    name: 'an uninstalled network has left its file (cilium/cilium#13152)',
    on: 'w1',
    plant: `echo '{"cniVersion":"0.3.1","name":"cilium","type":"cilium-cni"}' > /etc/cni/net.d/05-cilium.conf`,
    says: /05-cilium.conf comes before.*delete its file/,
    cure: 'rm /etc/cni/net.d/05-cilium.conf',
  },
  {
    name: 'the plugin of another network fails (kubernetes/kubernetes#87884)',
    on: 'w1',
    plant: `printf '#!/bin/sh\\n[ "$CNI_COMMAND" != ADD ] && echo %s && exit\\necho %s; exit 1\\n' '\\{\\"cniVersion\\":\\"1.0.0\\",\\"supportedVersions\\":[\\"1.0.0\\"]\\}' '\\{\\"code\\":100,\\"msg\\":\\"no agent\\"\\}' | install /dev/stdin /opt/cni/bin/other
echo '{"cniVersion":"1.0.0","name":"other","type":"other"}' > /etc/cni/net.d/05-other.conf; sleep 2
kubectl --kubeconfig /root/admin.conf run waits --image ${sandboxImage} --overrides '{"spec":{"nodeName":"w1"}}'`,
    says: /cannot start pods: .*no agent.*describe pod waits/,
    cure: 'rm /etc/cni/net.d/05-other.conf /opt/cni/bin/other; kubectl --kubeconfig /root/admin.conf delete pod waits --grace-period 1',
  },
  {
    name: 'empty files hold all addresses of a node (containernetworking/plugins#498)',
    on: 'w1',
    plant: `cd /var/lib/cni/networks/trivet; range=$(ls -d [0-9]* | head -n 1); for last in $(seq 2 254); do f=\${range%.*}.$last; [ -e $f ] || touch -d '1 hour ago' $f; done`,
    says: /\d+ of its addresses are reserved .*doctor --fix/,
    cure: fix,
  },
  {
    name: 'forwarded packets are dropped (kubernetes/website#36336)',
    on: 'w1',
    ...dropped('iifname cni0 ct state new'),
    says: /its pods do not reach those on m\d.*finds firewalls/,
  },
  {
    name: 'a firewall drops DNS by UDP (k3s-io/k3s#53)',
    on: 'w1',
    ...dropped('udp dport 53'),
    says: /no answer by UDP.*admit UDP port 53/,
  },
  {
    name: 'the Corefile has a typing error (coredns/deployment#193)',
    on: 'm1',
    ...corefile('s/errors/erors/'),
    says: /no pod of the cluster's DNS is ready/,
  },
  {
    name: 'the Corefile has another domain (coredns/coredns#3898)',
    on: 'm1',
    ...corefile('s/kubernetes cluster.local/kubernetes other.local/'),
    says: /DNS does not resolve kubernetes.default.svc.cluster.local; correct/,
  },
  {
    name: 'a checkpoint of the kubelet is damaged (kubernetes/kubernetes#135711)',
    on: 'w1',
    plant: "echo '\"' >> /var/lib/kubelet/cpu_manager_state; systemctl restart kubelet",
    says: /kubelet is not running .*cpu_manager_state.*doctor --fix/,
    cure: fix,
  },
  {
    name: "the kubelet lacks the CA's file (easzlab/kubeasz#41)",
    on: 'w1',
    plant: 'mv /etc/kubernetes/pki/ca.crt /root/planted; systemctl restart kubelet',
    says: /kubelet is not running .*ca.crt: no such file/,
    cure: 'mv /root/planted /etc/kubernetes/pki/ca.crt',
  },
  {
    name: "Docker's package has disabled the CRI (containerd/containerd#8139)",
    on: 'w1',
    plant: `echo 'disabled_plugins = ["cri"]' > /etc/containerd/config.toml; ${restartRuntime}`,
    says: /kubelet is not running .*unknown service runtime.*; trivet up/,
    cure: up,
  },
  {
    name: "containerd's configuration cannot be read (containerd/containerd#7844)",
    on: 'w1',
    plant: `echo '[plugins' >> /etc/containerd/config.toml; ${restartRuntime}`,
    says: /containerd is not running .*TOML at row.*; trivet up/,
    cure: up,
  },
  {
    name: "a power cut has damaged containerd's database (k3s-io/k3s#5669)",
    on: 'w1',
    plant: `db=/var/lib/containerd/io.containerd.metadata.v1.bolt/meta.db; systemctl stop containerd; cp $db /root/planted
dd if=/dev/zero of=$db bs=4096 seek=2 count=2000 conv=notrunc; ${restartRuntime}`,
    says: /containerd is not running .*trivet replace w1/,
    cure: `systemctl stop containerd; mv /root/planted /var/lib/containerd/io.containerd.metadata.v1.bolt/meta.db; ${restartRuntime}`,
  },
  {
    name: 'an edit has broken the manifest of an apiserver (kubernetes/kubeadm#106)',
    on: 'm3',
    plant: `cp ${manifest} /root/planted; echo ' x: [' >> ${manifest}; systemctl restart kubelet`,
    says: /the kubelet cannot read a manifest: .*; on that host: correct .*kube-apiserver.yaml/,
    cure: `cat /root/planted > ${manifest}`,
  },
  {
    name: 'resolv.conf is missing (kubernetes/kubernetes#103110)',
    on: 'w1',
    plant: 'mv /etc/resolv.conf /root/planted',
    says: /cannot start pods: \/etc\/resolv.conf is missing.*restore that file/,
    cure: 'mv /root/planted /etc/resolv.conf',
  },
  {
    name: "another program has the kubelet's port (kubernetes/minikube#4500)",
    on: 'w1',
    plant:
      'systemctl stop kubelet; systemd-run -q --collect -u planted systemd-socket-activate -a -l 10250 true; sleep 1; systemctl start kubelet',
    says: /kubelet is not running .*address already in use.*ss -ltnp sport = 10250/,
    cure: 'systemctl stop planted',
  },
  {
    name: 'an uninstalled chart has left its webhook (kai-scheduler/KAI-Scheduler#751)',
    on: 'm1',
    plant: `echo '${JSON.stringify(leftWebhook)}' | ${admin} apply -f -`,
    says: /admission webhook left.example.org does not answer.*failurePolicy/,
    cure: `${admin} patch validatingwebhookconfiguration left -p '{"webhooks":[{"name":"left.example.org","failurePolicy":"Ignore"}]}'`,
  },
];
