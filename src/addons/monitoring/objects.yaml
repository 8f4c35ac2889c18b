# All three programs listen on their host's loopback, behind trivet-metrics.service. They need neither the pod network nor the API.
apiVersion: v1
kind: Namespace
metadata: { name: trivet-monitoring, labels: { pod-security.kubernetes.io/enforce: privileged } }
---
{ apiVersion: v1, kind: ServiceAccount, metadata: { name: prometheus } }
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata: { name: "trivet:monitoring" }
rules:
  - { nonResourceURLs: [/metrics, /metrics/slis], verbs: [get] }
  - { apiGroups: [""], resources: [nodes/metrics], verbs: [get] }
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata: { name: "trivet:monitoring" }
roleRef: { kind: ClusterRole, name: "trivet:monitoring" }
subjects: [{ kind: ServiceAccount, name: prometheus, namespace: trivet-monitoring }]
---
apiVersion: v1
kind: ConfigMap
metadata: { name: prometheus }
data:
  rules.yaml: <<rules>>
  prometheus.yaml: |
    global: { scrape_interval: 30s, evaluation_interval: 5s }
    runtime: { gogc: 40 }
    rule_files: [rules.yaml]
    alerting: { alertmanagers: [{ static_configs: [{ targets: ["127.0.0.1:19093"] }] }] }
    scrape_configs:
      - job_name: hosts
        scheme: https
        tls_config: { ca_file: host.crt, server_name: trivet-host, cert_file: prometheus.crt, key_file: prometheus.key }
        authorization: { credentials_file: /var/run/secrets/kubernetes.io/serviceaccount/token }
        file_sd_configs: [{ files: [/hosts/targets.json], refresh_interval: 30s }]
        metric_relabel_configs:
          # Histograms by resource and verb are most of an apiserver's series.
          - { source_labels: [__name__], regex: "(etcd_(disk|network)|trivet)_.*_bucket", target_label: __tmp_keep, replacement: kept }
          - { source_labels: [__name__, __tmp_keep], regex: "(.*_bucket|kubernetes_feature_enabled|go_(gc|godebug|memory|cpu)_.*|grpc_server_.*);", action: drop }
          - source_labels: [__name__]
            regex: (apiserver_(request_(sli|slo|body|filter)|response|watch|cache|storage_list|admission_(step|controller))|field_validation)_.*
            action: drop
          - { regex: __tmp_keep, action: labeldrop }
  gossip.yaml: |
    tls_server_config:
      { cert_file: prometheus.crt, key_file: prometheus.key, client_ca_file: prometheus.crt, client_auth_type: RequireAndVerifyClientCert }
    tls_client_config: { cert_file: prometheus.crt, key_file: prometheus.key, ca_file: prometheus.crt, server_name: trivet-prometheus }
---
{ apiVersion: v1, kind: Secret, metadata: { name: alertmanager }, data: { alertmanager.yaml: <<routing>> } }
---
{
  apiVersion: v1,
  kind: ConfigMap,
  metadata: { name: grafana-dashboard, labels: { grafana_dashboard: "1" } },
  data: { trivet.json: <<dashboard>> },
}
---
apiVersion: v1
kind: Service
metadata: { name: prometheus }
spec: { selector: { app: prometheus }, sessionAffinity: ClientIP, ports: [{ name: https, port: 443, targetPort: 19443 }] }
---
apiVersion: apps/v1
kind: DaemonSet
metadata: { name: node-exporter }
spec:
  selector: { matchLabels: &labels { app: node-exporter } }
  updateStrategy: { rollingUpdate: { maxUnavailable: 50% } }
  template:
    metadata: { labels: *labels }
    spec:
      hostNetwork: true
      hostPID: true
      automountServiceAccountToken: false
      nodeSelector: { kubernetes.io/os: linux }
      tolerations: [{ operator: Exists }]
      securityContext: { runAsNonRoot: true, runAsUser: 65534, runAsGroup: 65534, seccompProfile: { type: RuntimeDefault } }
      containers:
        - name: node-exporter
          image: <<exporter>>
          args:
            - --web.listen-address=127.0.0.1:19100
            - --path.rootfs=/host
            - --collector.disable-defaults
            - --collector.conntrack
            - --collector.cpu
            - --collector.diskstats
            - --collector.filesystem
            - --collector.filesystem.mount-points-exclude=^/(dev|proc|run|sys|var/lib/kubelet/.+)($|/)
            - --collector.loadavg
            - --collector.meminfo
            - --collector.netdev
            - --collector.netdev.device-exclude=^(veth|cali|lxc)
            - --collector.pressure
            - --collector.stat
            - --collector.time
            - --collector.uname
            - --collector.vmstat
          readinessProbe: { tcpSocket: { host: 127.0.0.1, port: 19100 }, periodSeconds: 5, timeoutSeconds: 3 }
          resources: { requests: { cpu: 10m, memory: 24Mi } }
          securityContext: { readOnlyRootFilesystem: true, allowPrivilegeEscalation: false, capabilities: { drop: [ALL] } }
          volumeMounts: [{ name: root, mountPath: /host, readOnly: true, mountPropagation: HostToContainer }]
      volumes: [{ name: root, hostPath: { path: / } }]
---
apiVersion: apps/v1
kind: DaemonSet
metadata: { name: prometheus }
spec:
  selector: { matchLabels: &labels { app: prometheus } }
  template:
    metadata: { labels: *labels, annotations: { trivet.dev/revision: <<revision>> } }
    spec:
      serviceAccountName: prometheus
      priorityClassName: system-cluster-critical
      hostNetwork: true
      # Receivers are resolved by the host's name servers: the cluster's DNS may be what has failed.
      dnsPolicy: Default
      nodeSelector: { trivet.dev/monitoring: "true" }
      tolerations: [{ operator: Exists }]
      # Not the user of node-exporter, which sees the processes of the host.
      securityContext: { runAsNonRoot: true, runAsUser: 65090, runAsGroup: 65090, seccompProfile: { type: RuntimeDefault } }
      containers:
        - name: prometheus
          image: <<prometheus>>
          args:
            - --config.file=/config/prometheus.yaml
            - --web.listen-address=127.0.0.1:19090
            - --storage.tsdb.path=/data/prometheus
            - --storage.tsdb.retention.size=4GB
            - --storage.tsdb.retention.time
            - <<retention>>
          readinessProbe: { httpGet: { host: 127.0.0.1, port: 19090, path: /-/ready }, periodSeconds: 3, timeoutSeconds: 3 }
          resources: { requests: { cpu: 50m, memory: 200Mi } }
          securityContext: &confined { readOnlyRootFilesystem: true, allowPrivilegeEscalation: false, capabilities: { drop: [ALL] } }
          volumeMounts: &mounts
            - { name: config, mountPath: /config }
            - { name: hosts, mountPath: /hosts, readOnly: true }
            - { name: data, mountPath: /data }
        - name: alertmanager
          image: <<alertmanager>>
          args:
            - --config.file=/config/alertmanager.yaml
            - --web.listen-address=127.0.0.1:19093
            - --storage.path=/data/alertmanager
            - --cluster.tls-config=/config/gossip.yaml
            - --cluster.peer-timeout=5s
            - "@/hosts/peers"
          readinessProbe: { httpGet: { host: 127.0.0.1, port: 19093, path: /-/ready }, periodSeconds: 3, timeoutSeconds: 3 }
          resources: { requests: { cpu: 10m, memory: 32Mi } }
          securityContext: *confined
          volumeMounts: *mounts
      volumes:
        - {
            name: config,
            projected: { sources: [{ configMap: { name: prometheus } }, { secret: { name: alertmanager } }, { secret: { name: keys } }] },
          }
        - { name: hosts, hostPath: { path: /etc/trivet/monitoring, type: Directory } }
        - { name: data, hostPath: { path: /var/lib/trivet-monitoring, type: Directory } }
