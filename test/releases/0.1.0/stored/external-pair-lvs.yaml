# yaml-language-server: $schema=../schema/cluster.v1alpha1.json
# Two machines of role lb balance in the kernel: LVS by keepalived itself, with NAT. Nothing runs there that could hang, and
# it carries the most traffic. Its kernels need ip_vs, and the apiservers see the balancer's address in place of the client's.
apiVersion: trivet.dev/v1alpha1
kind: Cluster
metadata:
  name: pair-lvs
spec:
  kubernetes:
    version: v1.34.4
  controlPlaneEndpoint:
    # A free address on the network of l1 and l2.
    address: 192.0.2.100
  scheme:
    kind: external-pair
    proxy: lvs
  hosts:
    - { name: m1, address: 192.0.2.11, roles: [master] }
    - { name: m2, address: 192.0.2.12, roles: [master] }
    - { name: m3, address: 192.0.2.13, roles: [master] }
    - { name: l1, address: 192.0.2.41, roles: [lb] }
    - { name: l2, address: 192.0.2.42, roles: [lb] }
    - { name: w1, address: 192.0.2.21, roles: [worker] }
