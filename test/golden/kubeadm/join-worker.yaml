apiVersion: kubeadm.k8s.io/v1beta4
kind: JoinConfiguration
discovery:
  file:
    kubeConfigPath: /run/trivet/discovery.conf
  tlsBootstrapToken: abcdef.0123456789abcdef
nodeRegistration:
  name: w1
  criSocket: unix:///run/containerd/containerd.sock
  imagePullPolicy: IfNotPresent
  kubeletExtraArgs:
    - name: node-ip
      value: 192.0.2.21
    - name: hostname-override
      value: w1
  ignorePreflightErrors: []
timeouts:
  etcdAPICall: 5m0s
patches:
  directory: /etc/trivet/kubeadm-patches
