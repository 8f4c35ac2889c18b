# The provisioner starts a helper pod on a node to create or delete a directory there.
apiVersion: v1
kind: Namespace
metadata: { name: local-path-storage, labels: { pod-security.kubernetes.io/enforce: privileged } }
---
{ apiVersion: v1, kind: ServiceAccount, metadata: { name: local-path } }
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata: { name: "trivet:local-path" }
rules:
  - { apiGroups: ["", storage.k8s.io], resources: [nodes, persistentvolumeclaims, storageclasses], verbs: [get, list, watch] }
  - { apiGroups: [""], resources: [persistentvolumes], verbs: [get, list, watch, create, update, patch, delete] }
  - { apiGroups: [""], resources: [events], verbs: [create, patch] }
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata: { name: "trivet:local-path" }
roleRef: { kind: ClusterRole, name: "trivet:local-path" }
subjects: [{ kind: ServiceAccount, name: local-path, namespace: local-path-storage }]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata: { name: local-path }
rules:
  - { apiGroups: [""], resources: [pods], verbs: [get, list, watch, create, delete] }
  - { apiGroups: [""], resources: [pods/log, configmaps], verbs: [get] }
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata: { name: local-path }
roleRef: { kind: Role, name: local-path }
subjects: [{ kind: ServiceAccount, name: local-path }]
---
apiVersion: v1
kind: ConfigMap
metadata: { name: local-path-config }
data:
  config.json: <<config>>
  setup: mkdir -p -m 777 "${VOL_DIR:?}"
  teardown: rm -rf "${VOL_DIR:?}"
  helperPod.yaml: |
    apiVersion: v1
    kind: Pod
    metadata: { name: helper }
    spec:
      priorityClassName: system-node-critical
      tolerations: [{ operator: Exists }]
      containers: [{ name: helper, image: <<busybox>> }]
---
apiVersion: storage.k8s.io/v1
kind: StorageClass
metadata: { name: local-path, annotations: { storageclass.kubernetes.io/is-default-class: <<isDefault>>, defaultVolumeType: local } }
provisioner: rancher.io/local-path
volumeBindingMode: WaitForFirstConsumer
reclaimPolicy: Retain
# Once its claim is gone, only the directory's name shows that a volume was ephemeral: see ephemeral-volumes.sh.
parameters:
  pathPattern: '{{ range .PVC.OwnerReferences }}{{ if eq .Kind "Pod" }}ephemeral_{{ end }}{{ end }}{{ .PVName }}_{{ .PVC.Namespace }}_{{ .PVC.Name }}'
  # A "safe" pattern leaves empty parent directories behind. This one has only names that the apiserver has validated.
  allowUnsafePathPattern: "true"
---
apiVersion: apps/v1
kind: Deployment
metadata: { name: local-path-provisioner }
spec:
  selector: { matchLabels: &labels { app: local-path-provisioner } }
  template:
    metadata: { labels: *labels, annotations: { trivet.dev/config: <<config>> } }
    spec:
      serviceAccountName: local-path
      nodeSelector: { kubernetes.io/os: linux }
      tolerations: [{ key: node-role.kubernetes.io/control-plane, operator: Exists }]
      securityContext: { runAsNonRoot: true, runAsUser: 65534, seccompProfile: { type: RuntimeDefault } }
      containers:
        - name: provisioner
          image: <<image>>
          command: [local-path-provisioner, start, --service-account-name=local-path, --helper-image, <<busybox>>]
          readinessProbe: { httpGet: { port: 8080, path: /health }, periodSeconds: 3, timeoutSeconds: 3 }
          resources: { requests: { cpu: 10m, memory: 32Mi } }
          securityContext: { readOnlyRootFilesystem: true, allowPrivilegeEscalation: false, capabilities: { drop: [ALL] } }
