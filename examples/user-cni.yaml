# yaml-language-server: $schema=../schema/cluster.v1alpha1.json
# Your own pod network (Calico, Cilium, flannel, …).
apiVersion: trivet.dev/v1alpha1
kind: Cluster
metadata:
  name: own-network
spec:
  kubernetes:
    version: v1.37.3
    kubeadm:
      # Raw kubeadm configuration, merged into trivet's. maxPerCore: 0 keeps the conntrack limit of the host.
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
      # Manifests to apply, relative to this file. They must use the podSubnet above.
      manifest: ./cni.yaml
  hosts:
    - { name: m1, address: 192.0.2.11, roles: [master] }
    - { name: m2, address: 192.0.2.12, roles: [master] }
    - { name: m3, address: 192.0.2.13, roles: [master] }
    - { name: w1, address: 192.0.2.21, roles: [worker] }
