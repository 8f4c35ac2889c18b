# Written by trivet init --from src/spec/import/testdata/kubeasz (kubeasz).
# This file is for hosts without Kubernetes. trivet cannot take over a cluster that kubeasz has created, as that is not made with kubeadm.
#
# What differs from that file, and what is left for you:
# - the SSH password: not stored here. Before trivet plan: read -rs TRIVET_PASSWD && export TRIVET_PASSWD
# - CLUSTER_NETWORK calico: trivet brings its own pod network. To use calico, add its chart or manifests to
#   spec.addons, and set spec.network to cni: {addon: NAME}
# - metricsserver: add it to spec.addons, by name or as a chart: trivet explain spec.addons
# - PROXY_MODE: for another mode than nftables, add spec.kubernetes.kubeadm.kubeProxyConfiguration: {mode: …}
# - MAX_PODS: add spec.kubernetes.kubeadm.kubeletConfiguration: {maxPods: …}
# - ENABLE_CLUSTER_AUDIT: not needed: at the default level of spec.security, trivet encrypts Secrets and keeps an
#   audit log
# - bin_dir, base_dir, cluster_dir, CONTEXT_NAME, K8S_NODENAME: not needed: trivet does this by itself
# - calico_ver: of the network plugin
# - group chrony (192.0.2.11): trivet leaves the clocks of the hosts to you
#
# trivet plan shows what would be done, trivet up does it. trivet explain spec lists all settings.
apiVersion: trivet.dev/v1alpha1
kind: Cluster
metadata:
  name: prod
spec:
  kubernetes:
    version: v1.34.4
    kubeadm:
      clusterConfiguration:
        apiServer:
          extraArgs:
            - name: service-node-port-range
              value: 20000-40000
  ssh:
    password:
      env: TRIVET_PASSWD
  hosts:
    - { name: master-01, address: 192.0.2.11, roles: [ master ] }
    - { name: master-02, address: 192.0.2.12, roles: [ master ] }
    - { name: master-03, address: 192.0.2.13, roles: [ master ] }
    - { name: worker-01, address: 192.0.2.21, roles: [ worker ] }
    - { name: w1, address: 192.0.2.22, roles: [ worker ] }
    - { name: l1, address: 192.0.2.41, roles: [ lb ] }
    - { name: l2, address: 192.0.2.42, roles: [ lb ] }
  controlPlaneEndpoint:
    address: 192.0.2.250
    port: 8443
    extraSANs:
      - api.example.org
  scheme: external-pair/nginx
  nodeFailover: fast
  network:
    podSubnet: 172.20.0.0/16
    serviceSubnet: 10.68.0.0/16
