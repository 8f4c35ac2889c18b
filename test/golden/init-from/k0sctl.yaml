# Written by trivet init --from src/spec/import/testdata/k0sctl/k0sctl.yaml (k0sctl).
# This file is for hosts without Kubernetes. trivet cannot take over a cluster that k0sctl has created, as that is not made with kubeadm.
#
# What differs from that file, and what is left for you:
# - Kubernetes v1.35.1+k0s.0: now v1.35.12, as trivet has the newest patch of 1.35
# - the host 192.0.2.31: left out: trivet does not support Windows
# - network.provider calico: trivet brings its own pod network. To use calico, add its chart or manifests to
#   spec.addons, and set spec.network to cni: {addon: NAME}
# - hooks.apply.before: write them into spec.files and spec.hooks
# - ssh.bastion.address: trivet connects with OpenSSH: write a ProxyJump for these hosts into ~/.ssh/config
# - installFlags --profile: no counterpart in trivet
# - uploadBinary, k0s: vrrpInstances.authPass, k0s: network.controlPlaneLoadBalancing: not needed: trivet does
#   this by itself
# - Namespace: apply it with kubectl once the cluster runs
#
# trivet plan shows what would be done, trivet up does it. trivet explain spec lists all settings.
apiVersion: trivet.dev/v1alpha1
kind: Cluster
metadata:
  name: edge
spec:
  kubernetes:
    version: v1.35.12
    kubeadm:
      clusterConfiguration:
        apiServer:
          extraArgs:
            - name: v
              value: "2"
  ssh:
    user: ops
    port: 2222
  hosts:
    - { name: m1, address: 198.51.100.11, internalAddress: 192.0.2.11, roles: [ master ], interface: eth1 }
    - { name: m2, address: 198.51.100.12, internalAddress: 192.0.2.12, roles: [ master ], interface: eth1 }
    - { name: third, address: 198.51.100.13, internalAddress: 192.0.2.13, roles: [ master, worker ] }
    - name: w1
      address: 198.51.100.21
      internalAddress: 192.0.2.21
      roles:
        - worker
      labels:
        example.org/disk: ssd
        zone: a
      taints:
        - key: example.org/db
          value: "true"
          effect: NoExecute
  controlPlaneEndpoint:
    address: 192.0.2.100
    extraSANs:
      - api.example.org
  scheme:
    kind: vip-on-masters
    virtualRouterId: 60
  nodeFailover: fast
