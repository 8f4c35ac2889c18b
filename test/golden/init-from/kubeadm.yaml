# Written by trivet init --from src/spec/import/testdata/kubeadm/kubeadm.yaml (kubeadm).
# This file is for hosts without Kubernetes. If the cluster runs already: trivet adopt root@192.0.2.11
#
# What differs from that file, and what is left for you:
# - hosts: kubeadm's files name only the first one. To add the others: trivet init --from
#   src/spec/import/testdata/kubeadm/kubeadm.yaml IP IP IP --worker IP
# - Kubernetes v1.36.0: now v1.36.8, as trivet has the newest patch of 1.36
# - Example_Cluster → example-cluster: names of clusters have lower-case letters, digits and - in trivet
# - the service subnet fd00::/108: trivet supports one IPv4 subnet, not IPv6
# - the endpoint 192.0.2.100: your load balancer (scheme external), which must forward to port 6443 of every
#   control-plane node. If nothing has that address yet, delete the line scheme: then trivet keeps it on the
#   control-plane nodes
# - the labels and taints of InitConfiguration.nodeRegistration: kubeadm sets them on the first host only: check
#   roles, labels and taints of the hosts below
# - apiServer audit-policy-file: left out: at the default level of spec.security, trivet encrypts Secrets and
#   keeps an audit log. For your own files, see examples/audit-and-encryption.yaml
# - apiServer feature-gates: check that this version of Kubernetes has them, then add them to
#   spec.kubernetes.kubeadm.clusterConfiguration.apiServer.extraArgs
# - KubeletConfiguration.cgroupDriver: not needed: trivet does this by itself
# - ClusterConfiguration.apiServer.extraVolumes: trivet mounts the files of spec.kubernetes.files by itself; add
#   other volumes to spec.kubernetes.kubeadm
# - ClusterConfiguration.imageRepository: images come from an offline bundle: trivet bundle create has --mirror
#   and --registry
# - InitConfiguration.nodeRegistration.ignorePreflightErrors: add it to spec.kubernetes.ignorePreflightErrors
# - InitConfiguration.bootstrapTokens, InitConfiguration.nodeRegistration.criSocket,
#   InitConfiguration.certificateKey: not needed: trivet does this by itself
# - Secret: does not belong to kubeadm: apply it with kubectl once the cluster runs
#
# trivet plan shows what would be done, trivet up does it. trivet explain spec lists all settings.
apiVersion: trivet.dev/v1alpha1
kind: Cluster
metadata:
  name: example-cluster
spec:
  kubernetes:
    version: v1.36.8
    kubeadm:
      clusterConfiguration:
        apiServer:
          extraArgs:
            - name: authorization-mode
              value: Node,RBAC
        controllerManager:
          extraArgs:
            - name: node-cidr-mask-size
              value: "20"
      kubeletConfiguration:
        maxPods: 200
      kubeProxyConfiguration:
        mode: ipvs
  hosts:
    - name: first
      address: 192.0.2.11
      roles:
        - master
        - worker
      labels:
        disk: ssd
  controlPlaneEndpoint:
    address: 192.0.2.100
    extraSANs:
      - api.example.org
  scheme: external
  nodeFailover: fast
  network:
    podSubnet: 10.20.0.0/16
    serviceSubnet: 10.96.0.0/16
