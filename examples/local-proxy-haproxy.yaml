# yaml-language-server: $schema=../schema/cluster.v1alpha1.json
# haproxy on every node at 127.0.0.1:6443, in front of all apiservers. It needs no free IP address and works on any network.
# The apiservers listen on the internal address of their hosts only. After adding or removing control-plane nodes, trivet up
# updates all balancers. From outside, trivet’s context for kubectl takes a control-plane node that answers.
apiVersion: trivet.dev/v1alpha1
kind: Cluster
metadata:
  name: local
spec:
  kubernetes:
    version: v1.37.3
  # The same as local-proxy/haproxy.
  scheme: local-proxy
  hosts:
    - { name: m1, address: 192.0.2.11, roles: [master] }
    - { name: m2, address: 192.0.2.12, roles: [master] }
    - { name: m3, address: 192.0.2.13, roles: [master] }
    - { name: w1, address: 192.0.2.21, roles: [worker] }
