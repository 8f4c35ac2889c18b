# What extends the API, or is stuck in it. Applied once the applications run.
- apiVersion: admissionregistration.k8s.io/v1
  kind: ValidatingWebhookConfiguration
  metadata: { name: example-policy }
  webhooks:
    - name: secrets.example.com
      failurePolicy: Fail
      sideEffects: None
      timeoutSeconds: 5
      admissionReviewVersions: [v1]
      rules: [{ apiGroups: [""], apiVersions: [v1], resources: [secrets], operations: [CREATE, UPDATE, DELETE] }]
      namespaceSelector: { matchExpressions: [{ key: kubernetes.io/metadata.name, operator: NotIn, values: [policy] }] }
      clientConfig: { service: { name: webhook, namespace: policy }, caBundle: $CA }

- apiVersion: example.com/v1
  kind: Widget
  metadata: { name: blue, namespace: shop, finalizers: [example.com/clean-up] }
  spec: { size: 3 }

- apiVersion: example.com/v1
  kind: Widget
  metadata: { name: finished, namespace: shop }
  status: { phase: Succeeded }

# Is deleted, and stays, because no controller removes its finalizer.
- apiVersion: example.com/v1
  kind: Widget
  metadata: { name: stuck, namespace: shop, finalizers: [example.com/clean-up] }
  spec: { size: 1 }

# An aggregated API whose Service has no pods.
- apiVersion: v1
  kind: Service
  metadata: { name: metrics-adapter, namespace: kube-system }
  spec: { selector: { app: metrics-adapter }, ports: [{ port: 443 }] }

- apiVersion: apiregistration.k8s.io/v1
  kind: APIService
  metadata: { name: v1beta1.custom.metrics.k8s.io }
  spec:
    group: custom.metrics.k8s.io
    version: v1beta1
    groupPriorityMinimum: 100
    versionPriority: 100
    insecureSkipTLSVerify: true
    service: { name: metrics-adapter, namespace: kube-system }

# A Node that no cluster file lists. It has no kubelet, so it is never Ready.
- apiVersion: v1
  kind: Node
  metadata:
    name: virtual-1
    labels: { type: virtual-kubelet, node.kubernetes.io/exclude-disruption: "true" }
  spec:
    providerID: example://virtual-1
    taints: [{ key: virtual-kubelet.io/provider, value: example, effect: NoSchedule }]
