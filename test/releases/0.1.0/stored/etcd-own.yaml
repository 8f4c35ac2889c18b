# yaml-language-server: $schema=../schema/cluster.v1alpha1.json
# An etcd that you bring and keep: trivet verifies before anything else that every endpoint answers, that the members are one
# healthy cluster without another Kubernetes' data in it, and then leaves it alone. trivet reset does not touch it either.
apiVersion: trivet.dev/v1alpha1
kind: Cluster
metadata:
  name: etcd-own
spec:
  kubernetes:
    version: v1.34.4
  controlPlaneEndpoint:
    # A free address on the masters' own network: no machine has it, no DHCP gives it out.
    address: 192.0.2.100
  etcd:
    topology: external
    # One for each member. Certificates must be valid for the names or addresses written here.
    endpoints:
      - https://192.0.2.31:2379
      - https://192.0.2.32:2379
      - https://192.0.2.33:2379
    # On this computer, relative to this file: the CA of the members' certificates, and a client certificate with its key
    # for the apiservers. They are copied to the masters.
    caFile: ./etcd/ca.crt
    certFile: ./etcd/apiserver-etcd-client.crt
    keyFile: ./etcd/apiserver-etcd-client.key
  hosts:
    - { name: m1, address: 192.0.2.11, roles: [master] }
    - { name: m2, address: 192.0.2.12, roles: [master] }
    - { name: m3, address: 192.0.2.13, roles: [master] }
    - { name: w1, address: 192.0.2.21, roles: [worker] }
