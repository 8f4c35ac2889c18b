apiVersion: kubeadm.k8s.io/v1beta4
kind: JoinConfiguration
discovery:
  file:
    kubeConfigPath: /run/trivet/discovery.conf
  tlsBootstrapToken: abcdef.0123456789abcdef
nodeRegistration:
  name: m2
  criSocket: unix:///run/containerd/containerd.sock
  imagePullPolicy: IfNotPresent
  kubeletExtraArgs:
    - name: node-ip
      value: 192.0.2.12
    - name: hostname-override
      value: m2
  ignorePreflightErrors:
    - DirAvailable--var-lib-etcd
timeouts:
  etcdAPICall: 5m0s
controlPlane:
  localAPIEndpoint:
    advertiseAddress: 192.0.2.12
    bindPort: 6443
  certificateKey: "1111111111111111111111111111111111111111111111111111111111111111"
patches:
  directory: /etc/trivet/kubeadm-patches
