# yaml-language-server: $schema=../schema/cluster.v1alpha1.json
# trivet care on every node connects it to healthy apiservers at 10.103.97.2, an address that each node keeps to itself. It
# needs no free IP address and works on any network. This is the default without scheme and controlPlaneEndpoint.address.
# From outside, trivet’s context for kubectl takes a control-plane node that answers.
apiVersion: trivet.dev/v1alpha1
kind: Cluster
metadata:
  name: care
spec:
  kubernetes:
    version: v1.37.3
  # The same as local-care/nft.
  scheme: local-care
  # A dead node leaves Services in seconds: docs/routine.md.
  nodeFailover: fast
  hosts:
    - { name: m1, address: 192.0.2.11, roles: [master] }
    - { name: m2, address: 192.0.2.12, roles: [master] }
    - { name: m3, address: 192.0.2.13, roles: [master] }
    - { name: w1, address: 192.0.2.21, roles: [worker] }
