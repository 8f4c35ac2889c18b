apiVersion: kubeadm.k8s.io/v1beta4
kind: InitConfiguration
certificateKey: "@KEY@"
---
apiVersion: kubeadm.k8s.io/v1beta4
kind: ClusterConfiguration
clusterName: golden
kubernetesVersion: v1.37.3
controlPlaneEndpoint: apiserver.cluster.local:6443
networking:
  podSubnet: 10.244.0.0/16
  serviceSubnet: 10.96.0.0/12
  dnsDomain: cluster.local
apiServer:
  certSANs:
    - apiserver.cluster.local
    - 192.0.2.100
    - m1
    - 192.0.2.11
    - m2
    - 192.0.2.12
    - m3
    - 192.0.2.13
    - localhost
    - 127.0.0.1
  extraArgs:
    - name: shutdown-delay-duration
      value: 5s
    - name: shutdown-send-retry-after
      value: "true"
  extraEnvs:
    - name: HTTP2_READ_IDLE_TIMEOUT_SECONDS
      value: "1"
    - name: HTTP2_PING_TIMEOUT_SECONDS
      value: "5"
controllerManager:
  extraEnvs:
    - name: HTTP2_READ_IDLE_TIMEOUT_SECONDS
      value: "1"
    - name: HTTP2_PING_TIMEOUT_SECONDS
      value: "5"
scheduler:
  extraEnvs:
    - name: HTTP2_READ_IDLE_TIMEOUT_SECONDS
      value: "1"
    - name: HTTP2_PING_TIMEOUT_SECONDS
      value: "5"
etcd:
  local:
    dataDir: /var/lib/etcd
