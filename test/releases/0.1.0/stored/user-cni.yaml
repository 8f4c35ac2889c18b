# yaml-language-server: $schema=../schema/cluster.v1alpha1.json
# A pod network of your own (Calico, Cilium, flannel, …) in place of the built-in one, and networks that suit it.
# Needed when the machines are not all on one network; the built-in one routes between neighbours.
apiVersion: trivet.dev/v1alpha1
kind: Cluster
metadata:
  name: own-network
spec:
  kubernetes:
    version: v1.34.4
    kubeadm:
      # Raw kubeadm configuration, merged over what trivet writes. maxPerCore: 0 leaves the conntrack limit as it is.
      kubeProxyConfiguration:
        conntrack: { maxPerCore: 0 }
      kubeletConfiguration:
        maxPods: 200
  controlPlaneEndpoint:
    address: 192.0.2.100
  network:
    podSubnet: 10.32.0.0/12
    serviceSubnet: 10.96.0.0/16
    dnsDomain: cluster.local
    cni:
      # The manifests to apply, relative to this file. Their pod subnet must be the one above.
      manifest: ./cni.yaml
  hosts:
    - { name: m1, address: 192.0.2.11, roles: [master] }
    - { name: m2, address: 192.0.2.12, roles: [master] }
    - { name: m3, address: 192.0.2.13, roles: [master] }
    - { name: w1, address: 192.0.2.21, roles: [worker] }
