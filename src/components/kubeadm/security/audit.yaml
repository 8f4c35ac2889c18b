# Written by trivet. Who did what, and never the content of an object.
apiVersion: audit.k8s.io/v1
kind: Policy
omitStages: [RequestReceived]
rules:
  - level: Metadata
    resources:
      - { group: "", resources: [secrets, serviceaccounts/token, pods/exec, pods/attach, pods/portforward, nodes/proxy] }
  # The following would push all else out of the log.
  - level: None
    nonResourceURLs: ["/healthz*", "/livez*", "/readyz*", /metrics, /version, "/api*", "/openapi*"]
  - level: None
    verbs: [get, create, update, patch]
    resources:
      - { group: coordination.k8s.io, resources: [leases] }
      - { group: "", resources: [events] }
      - { group: events.k8s.io }
  - level: None
    verbs: [get, list, watch]
    userGroups: ["system:nodes", "system:serviceaccounts"]
  - level: None
    verbs: [get, list, watch]
    users: ["system:apiserver", "system:kube-controller-manager", "system:kube-scheduler"]
  - level: Metadata
