# Written by trivet init --from src/spec/import/testdata/kubespray-yaml/hosts.yaml (kubespray).
# This file is for hosts without Kubernetes. If the cluster runs already: trivet adopt root@192.0.2.11
#
# What differs from that file, and what is left for you:
# - the endpoint 192.0.2.200: your load balancer (scheme external), which must forward to port 6443 of every
#   control-plane node. If nothing has that address yet, delete the line scheme: then trivet keeps it on the
#   control-plane nodes
# - kube_network_plugin calico: trivet brings its own pod network. To use calico, add its chart or manifests to
#   spec.addons, and set spec.network to cni: {addon: NAME}
# - container_manager crio: trivet installs containerd, which runs the same images
# - group calico_rr: hosts that are only route reflectors are left out
#
# trivet plan shows what would be done, trivet up does it. trivet explain spec lists all settings.
apiVersion: trivet.dev/v1alpha1
kind: Cluster
metadata:
  name: kubespray-yaml
spec:
  kubernetes:
    version: v1.37.3
  hosts:
    - { name: node1, address: 192.0.2.11, roles: [ master, worker, etcd ] }
    - { name: node2, address: 192.0.2.12, roles: [ master, worker, etcd ] }
    - { name: node3, address: 192.0.2.13, roles: [ worker, etcd ] }
  controlPlaneEndpoint:
    domain: api.example.org
    address: 192.0.2.200
    port: 8383
  scheme: external
  etcd: external
  nodeFailover: fast
