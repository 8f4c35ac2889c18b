# Stands in for Cilium, Calico or flannel on one node: as with them, no node is Ready until a DaemonSet has written its configuration.
apiVersion: apps/v1
kind: DaemonSet
metadata: { name: network }
spec:
  selector: { matchLabels: { app: network } }
  template:
    metadata: { labels: { app: network } }
    spec:
      hostNetwork: true
      terminationGracePeriodSeconds: 0
      tolerations: [{ operator: Exists }]
      containers:
        - name: network
          image: busybox:1.37.0
          command: [sh, -c, 'echo "$CONFIG" > /net/10-stand-in.conflist && exec busybox sleep 86400']
          env:
            - name: CONFIG
              value: >-
                {"cniVersion": "1.0.0", "name": "stand-in", "plugins": [{"type": "bridge", "bridge": "cni0", "isDefaultGateway": true,
                "ipam": {"type": "host-local", "subnet": "{{ .Values.subnet }}"}}]}
          volumeMounts: [{ name: net, mountPath: /net }]
      volumes: [{ name: net, hostPath: { path: /etc/cni/net.d, type: DirectoryOrCreate } }]
