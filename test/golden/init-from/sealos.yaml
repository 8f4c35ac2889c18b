# Written by trivet init --from src/spec/import/testdata/sealos/Clusterfile (sealos).
# This file is for hosts without Kubernetes. If the cluster runs already: trivet adopt root@192.0.2.11
#
# What differs from that file, and what is left for you:
# - the SSH password of m1, m2, m3: not stored here. Before trivet plan: read -rs TRIVET_PASSWD && export
#   TRIVET_PASSWD
# - the SSH password of w1: not stored here. Before trivet plan: read -rs TRIVET_PASSWD_W1 && export
#   TRIVET_PASSWD_W1
# - the SSH key /nowhere/id_rsa: not on this computer, so trivet uses the keys of OpenSSH and the SSH agent. To
#   use another one, set ssh.keyFile
# - spec.network.serviceSubnet: 10.96.0.0/12 became 10.96.0.0/16: 10.96.0.0/12 contains 10.103.97.2, the
#   endpoint's default address with local-care
# - the host 192.0.2.31:22: left out: its roles are registry, amd64, and trivet needs master or node
# - image calico: trivet brings its own pod network. To use calico, add its chart or manifests to spec.addons, and
#   set spec.network to cni: {addon: NAME}
# - labring/helm:v3.8.2: add it to spec.addons, by name or as a chart: trivet explain spec.addons
# - apiServer audit-policy-file: left out: at the default level of spec.security, trivet encrypts Secrets and
#   keeps an audit log. For your own files, see examples/audit-and-encryption.yaml
# - spec.env: variables for the images of sealos: they have no meaning for trivet. For criData, set
#   spec.directories
# - Config calico: sealos writes it into an image: use it with kubectl or helm once the cluster runs
#
# trivet plan shows what would be done, trivet up does it. trivet explain spec lists all settings.
apiVersion: trivet.dev/v1alpha1
kind: Cluster
metadata:
  name: kubernetes
spec:
  kubernetes:
    version: v1.34.4
    kubeadm:
      clusterConfiguration:
        apiServer:
          extraArgs:
            - name: enable-aggregator-routing
              value: "true"
  ssh:
    password:
      env: TRIVET_PASSWD
  hosts:
    - { name: m1, address: 192.0.2.11, roles: [ master ] }
    - { name: m2, address: 192.0.2.12, roles: [ master ] }
    - { name: m3, address: 192.0.2.13, roles: [ master ] }
    - name: w1
      address: 192.0.2.21
      roles:
        - worker
      ssh:
        user: ops
        port: 2222
        password:
          env: TRIVET_PASSWD_W1
  controlPlaneEndpoint:
    extraSANs:
      - api.example.org
  nodeFailover: fast
  network:
    podSubnet: 100.64.0.0/10
