# yaml-language-server: $schema=../schema/cluster.v1alpha1.json
# Metrics, alerts, storage and load balancers. For hosts without a registry, name a bundle and run trivet bundle create -f addons.yaml.
apiVersion: trivet.dev/v1alpha1
kind: Cluster
metadata:
  name: with-addons
spec:
  kubernetes:
    version: v1.37.3
  controlPlaneEndpoint:
    address: 192.0.2.100
  hosts:
    - { name: m1, address: 192.0.2.11, roles: [master] }
    - { name: m2, address: 192.0.2.12, roles: [master] }
    - { name: m3, address: 192.0.2.13, roles: [master] }
    - { name: w1, address: 192.0.2.21, roles: [worker] }
  addons:
    - metrics-server
    - local-path
    - { name: metallb, addresses: [192.0.2.240-192.0.2.250] }
    - name: monitoring
      receivers:
        - webhook: https://chat.example.org/alerts
