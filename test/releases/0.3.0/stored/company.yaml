apiVersion: trivet.dev/v1alpha1
kind: Cluster
metadata:
  name: company
spec:
  kubernetes:
    version: v1.37.3
  hosts:
    - { name: m1, address: 192.0.2.11, roles: [master] }
    - { name: m2, address: 192.0.2.12, roles: [master] }
    - { name: m3, address: 192.0.2.13, roles: [master] }
    - { name: w1, address: 192.0.2.21, roles: [worker] }
  nodeFailover: fast
  controlPlaneFirst: true
  security: strict
  programs: host
  directories: { containerd: /data/containerd, kubelet: /data/kubelet }
  network: { tunnelPort: 4789 }
  oidc: { issuer: "https://id.example.org/realms/main", clientId: kubernetes, usernameClaim: email }
  proxy:
    url: http://proxy.example.org:3128
    login: { username: ana, password: { env: PROXY_PASSWORD } }
    noProxy: [.example.org]
  files:
    - { source: multipath.conf, path: /etc/multipath.conf, mode: "0644", hosts: [worker] }
  hooks:
    beforeJoin: [{ run: systemctl enable --now multipathd, hosts: [worker] }]
    beforeDrain: [{ run: /usr/local/bin/silence-alerts $TRIVET_HOST }]
    afterUncordon: [{ run: /usr/local/bin/resume-alerts, timeoutSeconds: 60 }]
  addons:
    - metrics-server
    - local-path
    - network-policy
    - { name: metallb, addresses: [192.0.2.240-192.0.2.250] }
    - { name: ingress, address: 192.0.2.240 }
    - { name: monitoring, receivers: [{ webhook: "https://chat.example.org/alerts" }] }
