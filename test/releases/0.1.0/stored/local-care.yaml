# yaml-language-server: $schema=../schema/cluster.v1alpha1.json
# trivet care on every node: each keeps the address 10.103.97.2 for itself, and leads it to the apiservers that are healthy. No
# address moves and nothing is asked of the network. Masters that come or go are found by themselves. It is what a file means that
# names neither a scheme nor controlPlaneEndpoint.address; outside the cluster the kubeconfig has a context for each master.
apiVersion: trivet.dev/v1alpha1
kind: Cluster
metadata:
  name: care
spec:
  kubernetes:
    version: v1.34.4
  # The same as {kind: local-care, backend: nft}, at 10.103.97.2:6443, and a serviceSubnet of 10.96.0.0/16.
  scheme: local-care
  hosts:
    - { name: m1, address: 192.0.2.11, roles: [master] }
    - { name: m2, address: 192.0.2.12, roles: [master] }
    - { name: m3, address: 192.0.2.13, roles: [master] }
    - { name: w1, address: 192.0.2.21, roles: [worker] }
