# The firewall on every node, and a pod at which doctor tries it.
apiVersion: v1
kind: Namespace
metadata:
  name: trivet-network-policy
  labels: { pod-security.kubernetes.io/enforce: privileged, pod-security.kubernetes.io/warn: privileged }
---
{ apiVersion: v1, kind: ServiceAccount, metadata: { name: firewall } }
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata: { name: "trivet:network-policy" }
rules:
  - { apiGroups: [""], resources: [namespaces, nodes, pods, services], verbs: [get, list, watch] }
  - { apiGroups: [networking.k8s.io, discovery.k8s.io], resources: [networkpolicies, endpointslices], verbs: [list, watch] }
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata: { name: "trivet:network-policy" }
roleRef: { kind: ClusterRole, name: "trivet:network-policy" }
subjects: [{ kind: ServiceAccount, name: firewall, namespace: trivet-network-policy }]
---
apiVersion: apps/v1
kind: DaemonSet
metadata: { name: firewall }
spec:
  selector: { matchLabels: { app: firewall } }
  template:
    metadata: { labels: { app: firewall } }
    spec:
      serviceAccountName: firewall
      hostNetwork: true
      priorityClassName: system-node-critical
      nodeSelector: { kubernetes.io/os: linux }
      tolerations: [{ operator: Exists }]
      containers:
        - name: kube-router
          image: <<firewall>>
          args:
            - --run-router=false
            - --run-service-proxy=false
            - --enable-cni=false
            - --hostname-override=$(NODE_NAME)
            - --health-addr=127.0.0.1
            # The host's own addresses in this range would be exempt. kube-proxy has translated those of Services before.
            - --service-cluster-ip-range=240.0.0.0/30
            # Restores rules that a firewall has flushed.
            - --iptables-sync-period=30s
          env: [{ name: NODE_NAME, valueFrom: { fieldRef: { fieldPath: spec.nodeName } } }]
          resources: { requests: { cpu: 50m, memory: 48Mi } }
          securityContext: { privileged: true }
          readinessProbe: { httpGet: { host: 127.0.0.1, port: 20244, path: /healthz }, timeoutSeconds: 5 }
          volumeMounts: [{ name: lock, mountPath: /run/xtables.lock }]
      volumes: [{ name: lock, hostPath: { path: /run/xtables.lock, type: FileOrCreate } }]
---
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata: { name: target }
spec:
  podSelector: { matchLabels: { app: target } }
  policyTypes: [Ingress, Egress]
  ingress: [{ ports: [{ port: 8080 }] }]
---
apiVersion: apps/v1
kind: DaemonSet
metadata: { name: target }
spec:
  selector: { matchLabels: { app: target } }
  template:
    metadata: { labels: { app: target } }
    spec:
      automountServiceAccountToken: false
      terminationGracePeriodSeconds: 1
      nodeSelector: { kubernetes.io/os: linux }
      tolerations: [{ operator: Exists }]
      containers:
        - name: target
          image: <<busybox>>
          command: [/bin/sh, -c, httpd -h /tmp -p 8080 && exec httpd -f -h /tmp -p 8081]
          resources: { requests: { cpu: 1m, memory: 4Mi } }
          securityContext: { runAsUser: 65534, readOnlyRootFilesystem: true, allowPrivilegeEscalation: false }
          readinessProbe: { tcpSocket: { port: 8081 } }
