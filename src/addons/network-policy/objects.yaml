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
            # With IPVS, a packet still has the address of its Service when it enters the host. It is judged when it leaves.
            - <<services>>
            # Restores rules that a firewall has flushed.
            - --iptables-sync-period=30s
          env:
            - { name: NODE_NAME, valueFrom: { fieldRef: { fieldPath: spec.nodeName } } }
            # Its watches leave a dead apiserver after 7 s instead of 45: until then, new pods have no rules.
            - { name: HTTP2_READ_IDLE_TIMEOUT_SECONDS, value: "2" }
            - { name: HTTP2_PING_TIMEOUT_SECONDS, value: "5" }
          resources: { requests: { cpu: 50m, memory: 48Mi } }
          securityContext: { privileged: true }
          startupProbe: { httpGet: &health { host: 127.0.0.1, port: 20244, path: /healthz }, periodSeconds: 1, failureThreshold: 300 }
          readinessProbe: { httpGet: *health, timeoutSeconds: 5 }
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
          startupProbe: { tcpSocket: { port: 8081 }, periodSeconds: 1, failureThreshold: 300 }
