# MetalLB without its webhook, which would refuse changes while its only pod is down, and without a port for metrics.
apiVersion: v1
kind: Namespace
metadata: { name: metallb-system, labels: { pod-security.kubernetes.io/enforce: privileged } }
---
{ apiVersion: v1, kind: List, items: <<definitions>> }
---
{ apiVersion: v1, kind: ServiceAccount, metadata: { name: controller } }
---
{ apiVersion: v1, kind: ServiceAccount, metadata: { name: speaker } }
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata: { name: "trivet:metallb" }
rules:
  - { apiGroups: ["", discovery.k8s.io], resources: [services, nodes, namespaces, endpointslices], verbs: [get, list, watch] }
  - { apiGroups: [""], resources: [events], verbs: [create, patch] }
  - { apiGroups: [metallb.io], resources: ["*"], verbs: [get, list, watch] }
  - { apiGroups: [metallb.io], resources: ["*/status", servicel2statuses, servicebgpstatuses, configurationstates], verbs: ["*"] }
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata: { name: "trivet:metallb" }
roleRef: { kind: ClusterRole, name: "trivet:metallb" }
subjects:
  - { kind: ServiceAccount, name: controller, namespace: metallb-system }
  - { kind: ServiceAccount, name: speaker, namespace: metallb-system }
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata: { name: "trivet:metallb-controller" }
rules: [{ apiGroups: [""], resources: [services/status], verbs: [update] }]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata: { name: "trivet:metallb-controller" }
roleRef: { kind: ClusterRole, name: "trivet:metallb-controller" }
subjects: [{ kind: ServiceAccount, name: controller, namespace: metallb-system }]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata: { name: metallb }
rules: [{ apiGroups: ["", apps], resources: [pods, secrets, configmaps, deployments], verbs: [get, list, watch] }]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata: { name: metallb }
roleRef: { kind: Role, name: metallb }
subjects: [{ kind: ServiceAccount, name: controller }, { kind: ServiceAccount, name: speaker }]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata: { name: controller }
rules: [{ apiGroups: [""], resources: [secrets], verbs: [create] }]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata: { name: controller }
roleRef: { kind: Role, name: controller }
subjects: [{ kind: ServiceAccount, name: controller }]
---
apiVersion: v1
kind: ConfigMap
metadata: { name: speaker }
data:
  excludel2.yaml: 'announcedInterfacesToExclude: ["^(lo$|veth|cni|trivet|kube-ipvs|docker|cali|tunl|flannel|lxc|cilium)"]'
---
{ apiVersion: metallb.io/v1beta1, kind: IPAddressPool, metadata: { name: trivet }, spec: { addresses: <<addresses>>, avoidBuggyIPs: true } }
---
apiVersion: metallb.io/v1beta1
kind: L2Advertisement
metadata: { name: trivet }
spec: { ipAddressPools: [trivet], nodeSelectors: [{ matchLabels: <<nodeSelector>> }] }
---
apiVersion: apps/v1
kind: Deployment
metadata: { name: controller }
spec:
  selector: { matchLabels: &labels { app: metallb, component: controller } }
  template:
    metadata: { labels: *labels }
    spec:
      serviceAccountName: controller
      terminationGracePeriodSeconds: 1
      nodeSelector: { kubernetes.io/os: linux }
      tolerations: [{ key: node-role.kubernetes.io/control-plane, operator: Exists }]
      securityContext: { runAsNonRoot: true, runAsUser: 65534, seccompProfile: { type: RuntimeDefault } }
      containers:
        - name: controller
          image: <<controller>>
          args: [--webhook-mode=disabled, --port=0, --deployment=controller, --ml-secret-name=memberlist, --pod-name=$(POD)]
          env: [{ name: POD, valueFrom: { fieldRef: { fieldPath: metadata.name } } }]
          readinessProbe: { httpGet: { port: 17472, path: /readyz }, periodSeconds: 3, timeoutSeconds: 3 }
          resources: { requests: { cpu: 10m, memory: 32Mi } }
          securityContext: { readOnlyRootFilesystem: true, allowPrivilegeEscalation: false, capabilities: { drop: [ALL] } }
---
apiVersion: apps/v1
kind: DaemonSet
metadata: { name: speaker }
spec:
  selector: { matchLabels: &labels { app: metallb, component: speaker } }
  template:
    metadata: { labels: *labels }
    spec:
      serviceAccountName: speaker
      priorityClassName: system-node-critical
      hostNetwork: true
      terminationGracePeriodSeconds: 2
      nodeSelector: { kubernetes.io/os: linux }
      tolerations: [{ operator: Exists, effect: NoSchedule }]
      containers:
        - name: speaker
          image: <<speaker>>
          args:
            - --port=0
            - --node-name=$(NODE)
            - --pod-name=$(POD)
            - --ml-bindaddr=$(ADDRESS)
            - --ml-labels=app=metallb,component=speaker
            - --ml-secret-key-path=/etc/memberlist
            # kubeadm excludes control-plane nodes, which would leave a small cluster without a second announcer.
            - --ignore-exclude-lb
          env:
            - { name: NODE, valueFrom: { fieldRef: { fieldPath: spec.nodeName } } }
            - { name: POD, valueFrom: { fieldRef: { fieldPath: metadata.name } } }
            - { name: ADDRESS, valueFrom: { fieldRef: { fieldPath: status.hostIP } } }
          readinessProbe: { httpGet: { host: 127.0.0.1, port: 17472, path: /readyz }, periodSeconds: 3, timeoutSeconds: 3 }
          resources: { requests: { cpu: 20m, memory: 32Mi } }
          securityContext: { readOnlyRootFilesystem: true, allowPrivilegeEscalation: false, capabilities: { drop: [ALL], add: [NET_RAW] } }
          volumeMounts: [{ name: key, mountPath: /etc/memberlist }, { name: config, mountPath: /etc/metallb }]
      volumes: [{ name: key, secret: { secretName: memberlist } }, { name: config, configMap: { name: speaker } }]
