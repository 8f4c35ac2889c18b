# Written by trivet init --from src/spec/import/testdata/kubespray (kubespray).
# This file is for hosts without Kubernetes. If the cluster runs already: trivet adopt ops@198.51.100.11
#
# What differs from that file, and what is left for you:
# - gpu_1.rack1.example → gpu-1: names of hosts have lower-case letters, digits and - in trivet
# - Kubernetes 1.34.1: now v1.34.4, as trivet has the newest patch of 1.34
# - the SSH password: not stored here. Before trivet plan: read -rs TRIVET_PASSWD && export TRIVET_PASSWD
# - the SSH user: not named for all hosts in src/spec/import/testdata/kubespray, so trivet logs in as root there.
#   For another one: trivet init --user NAME …
# - http_proxy: now spec.proxy. Only containerd uses it, to pull images. Its password is not stored here: read -rs
#   TRIVET_PROXY_PASSWD && export TRIVET_PROXY_PASSWD
# - host_vars/node2.yml is encrypted with ansible-vault: its settings are missing here
# - kube_network_plugin cilium: trivet brings its own pod network. To use cilium, add its chart or manifests to
#   spec.addons, and set spec.network to cni: {addon: NAME}
# - group bastion: trivet connects with OpenSSH: write a ProxyJump through this host into ~/.ssh/config
# - node_taints: not all taints of gpu_1.rack1.example are KEY=VALUE:EFFECT: the others are left out
# - metallb: add it to spec.addons, by name or as a chart: trivet explain spec.addons
# - kube_proxy_mode: for another mode than nftables, add spec.kubernetes.kubeadm.kubeProxyConfiguration: {mode: …}
# - kubelet_max_pods: raw kubeadm configuration belongs in spec.kubernetes.kubeadm: trivet explain
#   spec.kubernetes.kubeadm
# - vault_token: no counterpart in trivet
# - ansible_become, bin_dir, etcd_member_name: not needed: trivet does this by itself
#
# trivet plan shows what would be done, trivet up does it. trivet explain spec lists all settings.
apiVersion: trivet.dev/v1alpha1
kind: Cluster
metadata:
  name: kubespray
spec:
  kubernetes:
    version: v1.34.4
  proxy:
    url: http://proxy.example:3128
    login:
      username: ops
      password:
        env: TRIVET_PROXY_PASSWD
  ssh:
    user: ops
    password:
      env: TRIVET_PASSWD
  hosts:
    - { name: cp1, address: 198.51.100.11, internalAddress: 192.0.2.11, roles: [ master ] }
    - { name: cp2, address: 198.51.100.12, internalAddress: 192.0.2.12, roles: [ master ] }
    - { name: cp3, address: 198.51.100.13, internalAddress: 192.0.2.13, roles: [ master ] }
    - name: gpu-1
      address: 198.51.100.21
      internalAddress: 192.0.2.21
      roles:
        - worker
      ssh:
        user: root
      labels:
        example.org/gpu: a100
      taints:
        - key: example.org/gpu
          value: "true"
          effect: NoSchedule
    - name: node2
      address: 198.51.100.22
      internalAddress: 192.0.2.22
      roles:
        - worker
      ssh:
        user: root
        port: 2222
  controlPlaneEndpoint:
    address: 192.0.2.100
    extraSANs:
      - api.example.org
  scheme:
    kind: vip-on-masters
    interface: eth1
  nodeFailover: fast
  network:
    podSubnet: 10.233.64.0/18
    serviceSubnet: 10.233.0.0/18
    dnsDomain: prod.example
