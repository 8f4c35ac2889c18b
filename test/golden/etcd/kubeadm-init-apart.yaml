apiVersion: kubeadm.k8s.io/v1beta4
kind: InitConfiguration
localAPIEndpoint:
  advertiseAddress: 192.0.2.11
  bindPort: 6443
nodeRegistration:
  name: m1
  criSocket: unix:///run/containerd/containerd.sock
  imagePullPolicy: IfNotPresent
  kubeletExtraArgs:
    - name: node-ip
      value: 192.0.2.11
    - name: hostname-override
      value: m1
  ignorePreflightErrors: []
patches:
  directory: /etc/trivet/kubeadm-patches
---
apiVersion: kubeadm.k8s.io/v1beta4
kind: ClusterConfiguration
clusterName: etcd-apart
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
    - localhost
    - 127.0.0.1
  extraArgs:
    - name: shutdown-delay-duration
      value: 5s
    - name: shutdown-send-retry-after
      value: "true"
    - name: encryption-provider-config
      value: /etc/kubernetes/pki/secret-keys.yaml
    - name: encryption-provider-config-automatic-reload
      value: "true"
    - name: profiling
      value: "false"
    - name: admission-control-config-file
      value: /etc/kubernetes/trivet-standard/admission.yaml
    - name: audit-policy-file
      value: /etc/kubernetes/trivet-standard/audit.yaml
    - name: audit-log-path
      value: /var/log/trivet-audit/audit.log
    - name: audit-log-maxsize
      value: "100"
    - name: audit-log-maxbackup
      value: "10"
    - name: audit-log-maxage
      value: "30"
    - name: audit-log-compress
      value: "true"
    - name: kubelet-certificate-authority
      value: /etc/kubernetes/pki/ca.crt
  extraEnvs:
    - name: HTTP2_READ_IDLE_TIMEOUT_SECONDS
      value: "1"
    - name: HTTP2_PING_TIMEOUT_SECONDS
      value: "5"
  extraVolumes:
    - name: trivet-policies
      hostPath: /etc/kubernetes/trivet-standard
      mountPath: /etc/kubernetes/trivet-standard
      readOnly: true
      pathType: Directory
    - name: trivet-audit
      hostPath: /var/log/trivet-audit
      mountPath: /var/log/trivet-audit
      pathType: DirectoryOrCreate
controllerManager:
  extraEnvs:
    - name: HTTP2_READ_IDLE_TIMEOUT_SECONDS
      value: "1"
    - name: HTTP2_PING_TIMEOUT_SECONDS
      value: "5"
  extraArgs:
    - name: profiling
      value: "false"
scheduler:
  extraEnvs:
    - name: HTTP2_READ_IDLE_TIMEOUT_SECONDS
      value: "1"
    - name: HTTP2_PING_TIMEOUT_SECONDS
      value: "5"
  extraArgs:
    - name: profiling
      value: "false"
etcd:
  external:
    endpoints:
      - https://192.0.2.31:2379
      - https://192.0.2.32:2379
      - https://192.0.2.33:2379
    caFile: /etc/trivet/etcd-client/ca.crt
    certFile: /etc/trivet/etcd-client/client.crt
    keyFile: /etc/trivet/etcd-client/client.key
---
apiVersion: kubelet.config.k8s.io/v1beta1
kind: KubeletConfiguration
cgroupDriver: systemd
serverTLSBootstrap: true
---
apiVersion: kubeproxy.config.k8s.io/v1alpha1
kind: KubeProxyConfiguration
mode: nftables
