# Written by trivet init --from src/spec/import/testdata/sealos3/config.yaml (sealos).
# This file is for hosts without Kubernetes. If the cluster runs already: trivet adopt root@192.0.2.11
#
# What differs from that file, and what is left for you:
# - Kubernetes v1.22.0: now v1.37.3, as trivet knows 1.34, 1.35, 1.36, 1.37
# - the SSH password: not stored here. Before trivet plan: read -rs TRIVET_PASSWD && export TRIVET_PASSWD
# - the SSH key /nowhere/id_rsa: not on this computer, so trivet uses the keys of OpenSSH and the SSH agent. To
#   use another one, set ssh.keyFile
# - spec.network.serviceSubnet: 10.96.0.0/12 became 10.96.0.0/16: 10.96.0.0/12 contains 10.103.97.2, the
#   endpoint's default address with local-care
# - network calico: trivet brings its own pod network. To use calico, add its chart or manifests to spec.addons,
#   and set spec.network to cni: {addon: NAME}
# - pkgurl: images and programs come from an offline bundle: trivet bundle create
# - repo: images come from an offline bundle: trivet bundle create has --mirror and --registry
# - certpath, lvscarename, lvscaretag: not needed: trivet does this by itself
#
# trivet plan shows what would be done, trivet up does it. trivet explain spec lists all settings.
apiVersion: trivet.dev/v1alpha1
kind: Cluster
metadata:
  name: kubernetes
spec:
  kubernetes:
    version: v1.37.3
  ssh:
    password:
      env: TRIVET_PASSWD
  hosts:
    - { name: m1, address: 192.0.2.11, roles: [ master ] }
    - { name: w1, address: 192.0.2.21, roles: [ worker ] }
    - { name: w2, address: 192.0.2.22, roles: [ worker ] }
  nodeFailover: fast
  network:
    podSubnet: 100.64.0.0/10
