# For each of the first two workers: a local volume, and a pod without a controller. The first one's image is on no other node.
- apiVersion: v1
  kind: PersistentVolume
  metadata: { name: db-$NODE }
  spec:
    storageClassName: example-local
    capacity: { storage: 1Mi }
    accessModes: [ReadWriteOnce]
    local: { path: /srv/volumes/db }
    nodeAffinity:
      required: { nodeSelectorTerms: [{ matchExpressions: [{ key: kubernetes.io/hostname, operator: In, values: [$NODE] }] }] }

- apiVersion: v1
  kind: Pod
  metadata: { name: debug-$NODE, namespace: shop }
  spec:
    nodeName: $NODE
    containers: [{ name: hello, image: $IMAGE }]
