# Traefik for Ingress and Gateway API, without its dashboard and its own kinds. Host ports need a privileged namespace.
apiVersion: v1
kind: Namespace
metadata:
  { name: trivet-ingress, labels: { pod-security.kubernetes.io/enforce: <<security>>, pod-security.kubernetes.io/warn: <<security>> } }
---
{ apiVersion: v1, kind: List, items: <<gateway>> }
---
{ apiVersion: v1, kind: ServiceAccount, metadata: { name: traefik } }
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata: { name: trivet-ingress }
rules:
  - { apiGroups: [""], resources: [services, secrets, configmaps, nodes, namespaces], verbs: [get, list, watch] }
  - { apiGroups: [discovery.k8s.io, networking.k8s.io], resources: [endpointslices, ingresses, ingressclasses], verbs: [get, list, watch] }
  - { apiGroups: [gateway.networking.k8s.io], resources: ["*"], verbs: [get, list, watch] }
  - { apiGroups: [networking.k8s.io], resources: [ingresses/status], verbs: [update] }
  - { apiGroups: [gateway.networking.k8s.io], resources: ["*/status"], verbs: [update] }
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata: { name: trivet-ingress }
roleRef: { apiGroup: rbac.authorization.k8s.io, kind: ClusterRole, name: trivet-ingress }
subjects: [{ kind: ServiceAccount, name: traefik, namespace: trivet-ingress }]
---
# Not the default class, which would take new Ingresses from another controller. Traefik serves those without a class anyway.
{ apiVersion: networking.k8s.io/v1, kind: IngressClass, metadata: { name: traefik }, spec: { controller: traefik.io/ingress-controller } }
---
{ apiVersion: v1, kind: ConfigMap, metadata: { name: traefik }, data: { retry.yaml: <<routes>> } }
---
{ apiVersion: v1, kind: Service, metadata: { name: traefik, annotations: <<annotations>> }, spec: <<service>> }
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata: { name: traefik }
spec: { maxUnavailable: 1, unhealthyPodEvictionPolicy: AlwaysAllow, selector: { matchLabels: { app: traefik } } }
---
apiVersion: apps/v1
kind: Deployment
metadata: { name: traefik }
spec:
  replicas: <<replicas>>
  # There may be no node for a further replica.
  strategy: { rollingUpdate: { maxSurge: 0, maxUnavailable: 1 } }
  minReadySeconds: 3
  selector: { matchLabels: &labels { app: traefik } }
  template:
    # Traefik reads its file once, so a change must replace the pods.
    metadata: { labels: *labels, annotations: { trivet.dev/routes: <<routes>> } }
    spec:
      serviceAccountName: traefik
      priorityClassName: system-cluster-critical
      nodeSelector: <<nodeSelector>>
      tolerations: [{ key: node-role.kubernetes.io/control-plane, operator: Exists }]
      affinity:
        nodeAffinity:
          preferredDuringSchedulingIgnoredDuringExecution:
            - { weight: 100, preference: { matchExpressions: [{ key: node-role.kubernetes.io/control-plane, operator: DoesNotExist }] } }
        podAntiAffinity:
          requiredDuringSchedulingIgnoredDuringExecution: [{ topologyKey: kubernetes.io/hostname, labelSelector: { matchLabels: *labels } }]
      securityContext:
        runAsNonRoot: true
        runAsUser: 65532
        runAsGroup: 65532
        seccompProfile: { type: RuntimeDefault }
        # The listeners of a Gateway must name the ports of the process.
        sysctls: [{ name: net.ipv4.ip_unprivileged_port_start, value: "80" }]
      containers:
        - name: traefik
          image: <<image>>
          args: <<args>>
          # Its watches leave a dead apiserver after 7 s instead of 45.
          env: [{ name: HTTP2_READ_IDLE_TIMEOUT_SECONDS, value: "2" }, { name: HTTP2_PING_TIMEOUT_SECONDS, value: "5" }]
          ports: <<ports>>
          # It answers before it has read the routes.
          readinessProbe: { httpGet: { path: /ping, port: 8080 }, initialDelaySeconds: 7, periodSeconds: 1, timeoutSeconds: 3 }
          livenessProbe: { httpGet: { path: /ping, port: 8080 }, periodSeconds: 10, timeoutSeconds: 5, failureThreshold: 6 }
          resources: { requests: { cpu: 100m, memory: 96Mi } }
          securityContext: { allowPrivilegeEscalation: false, readOnlyRootFilesystem: true, capabilities: { drop: [ALL] } }
          volumeMounts: [{ name: config, mountPath: /config }]
      volumes: [{ name: config, configMap: { name: traefik } }]
