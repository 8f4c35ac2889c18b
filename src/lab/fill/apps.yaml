# Applications. The image hello has no shell, so containers that write data borrow the programs of their host.
# Every pod may run on a control-plane node: drains also succeed with a single worker. All but the Job's leave a dead node after 20 s.
- apiVersion: v1
  kind: Namespace
  metadata:
    name: shop
    labels: &privileged { pod-security.kubernetes.io/enforce: privileged, pod-security.kubernetes.io/warn: privileged }

- apiVersion: v1
  kind: Secret
  metadata: { name: web, namespace: shop }
  stringData: { greeting: hello }

- apiVersion: v1
  kind: ConfigMap
  metadata: { name: example-settings, namespace: kube-system }
  data: { owner: platform team }

- apiVersion: apps/v1
  kind: Deployment
  metadata: { name: web, namespace: shop }
  spec:
    replicas: 3
    selector: { matchLabels: { app: web } }
    template:
      metadata: { labels: { app: web } }
      spec:
        containers: &hello
          - { name: hello, image: trivet.dev/hello:v1 }
        tolerations: &tolerations
          - { key: node-role.kubernetes.io/control-plane, operator: Exists }
          - { key: node.kubernetes.io/unreachable, operator: Exists, effect: NoExecute, tolerationSeconds: 20 }
          - { key: node.kubernetes.io/not-ready, operator: Exists, effect: NoExecute, tolerationSeconds: 20 }
        affinity: &onWorkers
          nodeAffinity:
            preferredDuringSchedulingIgnoredDuringExecution:
              - weight: 100
                preference: { matchExpressions: [{ key: node-role.kubernetes.io/control-plane, operator: DoesNotExist }] }

- apiVersion: v1
  kind: Service
  metadata: { name: web, namespace: shop }
  spec: { selector: { app: web }, ports: [{ port: 80, targetPort: 8080 }] }

- apiVersion: policy/v1
  kind: PodDisruptionBudget
  metadata: { name: web, namespace: shop }
  spec: { minAvailable: 2, selector: { matchLabels: { app: web } } }

# Replicas without a budget, which take a while to start.
- apiVersion: apps/v1
  kind: Deployment
  metadata: { name: front, namespace: shop }
  spec:
    replicas: 2
    selector: { matchLabels: { app: front } }
    template:
      metadata: { labels: { app: front } }
      spec:
        containers:
          - name: hello
            image: trivet.dev/hello:v1
            startupProbe: { tcpSocket: { port: 8080 }, initialDelaySeconds: 4, periodSeconds: 1, failureThreshold: 60 }
        tolerations: *tolerations
        affinity: *onWorkers

- apiVersion: v1
  kind: Service
  metadata: { name: front, namespace: shop }
  spec: { selector: { app: front }, ports: [{ port: 80, targetPort: 8080 }] }

# Never ends.
- apiVersion: batch/v1
  kind: Job
  metadata: { name: report, namespace: shop }
  spec:
    backoffLimit: 1000
    template:
      spec:
        {
          restartPolicy: OnFailure,
          containers: *hello,
          affinity: *onWorkers,
          tolerations: [{ key: node-role.kubernetes.io/control-plane, operator: Exists }],
        }

# Data in an emptyDir, which is lost with its pod.
- apiVersion: apps/v1
  kind: Deployment
  metadata: { name: cache, namespace: shop }
  spec:
    replicas: 2
    selector: { matchLabels: { app: cache } }
    template:
      metadata: { labels: { app: cache } }
      spec:
        initContainers: &writeOnce
          - name: write
            image: trivet.dev/hello:v1
            command: [/usr/bin/sh, -c, 'test -s "/data/$HOSTNAME" || cat /proc/sys/kernel/random/uuid > "/data/$HOSTNAME"']
            volumeMounts:
              - { name: shop-data, mountPath: /data }
              - { name: usr, mountPath: /usr, readOnly: true }
              - { name: lib, mountPath: /lib, readOnly: true }
              - { name: lib64, mountPath: /lib64, readOnly: true }
        containers: *hello
        tolerations: *tolerations
        affinity: *onWorkers
        volumes:
          - { name: shop-data, emptyDir: {} }
          - &usr { name: usr, hostPath: { path: /usr } }
          - &lib { name: lib, hostPath: { path: /lib } }
          - &lib64 { name: lib64, hostPath: { path: /lib64 } }

- apiVersion: policy/v1
  kind: PodDisruptionBudget
  metadata: { name: cache, namespace: shop }
  spec: { maxUnavailable: 50%, selector: { matchLabels: { app: cache } } }

# One replica for each local volume of per-node.yaml.
- apiVersion: storage.k8s.io/v1
  kind: StorageClass
  metadata: { name: example-local }
  provisioner: kubernetes.io/no-provisioner
  volumeBindingMode: WaitForFirstConsumer

- apiVersion: apps/v1
  kind: StatefulSet
  metadata: { name: db, namespace: shop }
  spec:
    replicas: $VOLUMES
    serviceName: db
    podManagementPolicy: Parallel
    selector: { matchLabels: { app: db } }
    template:
      metadata: { labels: { app: db } }
      spec:
        initContainers: *writeOnce
        containers: *hello
        tolerations: *tolerations
        volumes: [*usr, *lib, *lib64]
    volumeClaimTemplates:
      - metadata: { name: shop-data, labels: { lab.trivet.dev/compare: "true" } }
        spec: { storageClassName: example-local, accessModes: [ReadWriteOnce], resources: { requests: { storage: 1Mi } } }

- apiVersion: policy/v1
  kind: PodDisruptionBudget
  metadata: { name: db, namespace: shop }
  spec: { maxUnavailable: 1, selector: { matchLabels: { app: db } } }

# Tolerates a cordon too, so it returns to its node after every eviction.
- apiVersion: apps/v1
  kind: Deployment
  metadata: { name: agent, namespace: shop }
  spec:
    selector: { matchLabels: { app: agent } }
    template:
      metadata: { labels: { app: agent, lab.trivet.dev/on-first-node: "true" } }
      spec:
        containers: *hello
        tolerations: [{ operator: Exists }]
        affinity:
          nodeAffinity:
            preferredDuringSchedulingIgnoredDuringExecution:
              - weight: 100
                preference: { matchExpressions: [{ key: kubernetes.io/hostname, operator: In, values: [$NODE] }] }

# The server of the admission webhook in extensions.yaml. Its only replica is on the node that has the agent.
- apiVersion: v1
  kind: Namespace
  metadata: { name: policy, labels: *privileged }

- apiVersion: v1
  kind: Service
  metadata: { name: webhook, namespace: policy }
  spec: { selector: { app: webhook }, ports: [{ port: 443, targetPort: 8443 }] }

- apiVersion: v1
  kind: ConfigMap
  metadata: { name: webhook, namespace: policy }
  data: { review.sh: $REVIEW }

- apiVersion: apps/v1
  kind: Deployment
  metadata: { name: webhook, namespace: policy }
  spec:
    selector: { matchLabels: { app: webhook } }
    template:
      metadata: { labels: { app: webhook, lab.trivet.dev/on-first-node: "true" } }
      spec:
        containers:
          - name: webhook
            image: trivet.dev/hello:v1
            env: [{ name: PATH, value: "/opt/trivet/tools/bin:/usr/bin" }]
            command:
              - socat
              - OPENSSL-LISTEN:8443,fork,reuseaddr,backlog=64,verify=0,cert=/tls/tls.crt,key=/tls/tls.key
              - EXEC:/usr/bin/sh /program/review.sh
            startupProbe: { tcpSocket: { port: 8443 }, periodSeconds: 1, failureThreshold: 60 }
            volumeMounts:
              - { name: tls, mountPath: /tls }
              - { name: program, mountPath: /program }
              - { name: opt, mountPath: /opt, readOnly: true }
              - { name: usr, mountPath: /usr, readOnly: true }
              - { name: lib, mountPath: /lib, readOnly: true }
              - { name: lib64, mountPath: /lib64, readOnly: true }
        tolerations: *tolerations
        affinity:
          nodeAffinity:
            preferredDuringSchedulingIgnoredDuringExecution:
              - weight: 100
                preference: { matchExpressions: [{ key: kubernetes.io/hostname, operator: In, values: [$NODE] }] }
        volumes:
          - { name: tls, secret: { secretName: webhook } }
          - { name: program, configMap: { name: webhook } }
          - { name: opt, hostPath: { path: /opt } }
          - *usr
          - *lib
          - *lib64

- apiVersion: apiextensions.k8s.io/v1
  kind: CustomResourceDefinition
  metadata: { name: widgets.example.com }
  spec:
    group: example.com
    scope: Namespaced
    names: { kind: Widget, plural: widgets }
    versions:
      - name: v1
        served: true
        storage: true
        schema: { openAPIV3Schema: { type: object, x-kubernetes-preserve-unknown-fields: true } }
