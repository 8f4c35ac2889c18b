# metrics-server in two replicas. It verifies each kubelet with the cluster's CA.
{ apiVersion: v1, kind: ServiceAccount, metadata: { name: metrics-server } }
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata: { name: "trivet:metrics-server" }
rules:
  - { apiGroups: [""], resources: [nodes, pods], verbs: [get, list, watch] }
  - { apiGroups: [""], resources: [nodes/metrics], verbs: [get] }
  - { apiGroups: [""], resources: [configmaps], resourceNames: [extension-apiserver-authentication], verbs: [get, list, watch] }
  - { apiGroups: [authentication.k8s.io, authorization.k8s.io], resources: [tokenreviews, subjectaccessreviews], verbs: [create] }
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata: { name: "trivet:metrics-server" }
roleRef: { kind: ClusterRole, name: "trivet:metrics-server" }
subjects: [{ kind: ServiceAccount, name: metrics-server, namespace: kube-system }]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata: { name: "trivet:view-metrics", labels: { rbac.authorization.k8s.io/aggregate-to-view: "true" } }
rules: [{ apiGroups: [metrics.k8s.io], resources: [nodes, pods], verbs: [get, list, watch] }]
---
apiVersion: v1
kind: Service
metadata: { name: metrics-server }
spec: { selector: { k8s-app: metrics-server }, ports: [{ name: https, port: 443, targetPort: 10250 }] }
---
apiVersion: apps/v1
kind: Deployment
metadata: { name: metrics-server }
spec:
  replicas: 2
  selector: &pods { matchLabels: &labels { k8s-app: metrics-server } }
  template:
    metadata: { labels: *labels }
    spec:
      serviceAccountName: metrics-server
      priorityClassName: system-cluster-critical
      nodeSelector: { kubernetes.io/os: linux }
      tolerations: [{ key: node-role.kubernetes.io/control-plane, operator: Exists }]
      topologySpreadConstraints:
        [{ topologyKey: kubernetes.io/hostname, maxSkew: 1, whenUnsatisfiable: ScheduleAnyway, labelSelector: *pods }]
      securityContext: { runAsNonRoot: true, runAsUser: 65534, seccompProfile: { type: RuntimeDefault } }
      containers:
        - name: metrics-server
          image: <<image>>
          args:
            - --secure-port=10250
            # A drain would count an emptyDir as data.
            - --cert-dir=/dev/shm
            - --kubelet-certificate-authority=/var/run/secrets/kubernetes.io/serviceaccount/ca.crt
            - --kubelet-preferred-address-types=InternalIP
            - --kubelet-use-node-status-port
            - --metric-resolution=15s
          readinessProbe: { httpGet: { scheme: HTTPS, port: 10250, path: /readyz }, periodSeconds: 3, timeoutSeconds: 3 }
          livenessProbe: { httpGet: { scheme: HTTPS, port: 10250, path: /livez }, periodSeconds: 30, timeoutSeconds: 10 }
          resources: { requests: { cpu: 20m, memory: 64Mi } }
          securityContext: { readOnlyRootFilesystem: true, allowPrivilegeEscalation: false, capabilities: { drop: [ALL] } }
---
apiVersion: apiregistration.k8s.io/v1
kind: APIService
metadata: { name: v1beta1.metrics.k8s.io }
spec:
  service: { name: metrics-server, namespace: kube-system }
  group: metrics.k8s.io
  version: v1beta1
  groupPriorityMinimum: 100
  versionPriority: 100
  insecureSkipTLSVerify: true
