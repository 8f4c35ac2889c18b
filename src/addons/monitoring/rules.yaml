# Each alert names a trivet command as its remedy. Tests: test/lab/alert-rules.test.ts.
groups:
  - name: trivet
    rules:
      - alert: NoFailureTolerated
        expr: |
          (count by (cluster, job) (max by (cluster, job, member) (etcd_server_has_leader) == 1)
            < count by (cluster, job) (count by (cluster, job, member) (up{job="etcd"})))
            <= floor(count by (cluster, job) (count by (cluster, job, member) (up{job="etcd"})) / 2) + 1
          or on (cluster) (sum by (cluster, job) (up{job="apiserver-health"}) == 1) < count by (cluster, job) (up{job="apiserver-health"})
          or on (cluster) (sum by (cluster, job) (up{vip="true"}) == 1) < count by (cluster, job) (up{vip="true"})
        for: 20s
        labels: { severity: critical, job: trivet }
        annotations: { summary: one more failure would stop the control plane, remedy: trivet status }
      - alert: EtcdHasNoLeader
        expr: count by (cluster) (up{job="etcd"}) unless max by (cluster) (etcd_server_has_leader) == 1
        for: 20s
        labels: { severity: critical }
        annotations: { summary: "etcd has no leader, so the cluster accepts no writes", remedy: trivet doctor }
      - alert: ControllerHasNoLeader
        expr: count by (cluster, job) (up{job=~"controller-manager|scheduler"}) unless max by (cluster, job) (leader_election_master_status) == 1
        for: 2m
        labels: { severity: critical }
        annotations: { summary: "no {{ $labels.job }} leads", remedy: trivet doctor }
      - alert: EtcdMemberDown
        expr: max by (cluster, member) (up{job="etcd"}) == 0
        for: 20s
        labels: { severity: warning }
        annotations: { summary: "the etcd member {{ $labels.member }} does not answer", remedy: trivet doctor }
      - alert: EtcdNearlyFull
        expr: max by (cluster, member) (etcd_mvcc_db_total_size_in_bytes / etcd_server_quota_backend_bytes) > 0.8
        for: 1m
        labels: { severity: critical }
        annotations: { summary: "etcd on {{ $labels.member }} uses {{ $value | humanizePercentage }} of its quota", remedy: trivet doctor }
      - alert: EndpointHeldByNone
        expr: count by (cluster) (up{vip="true"}) unless max by (cluster) (trivet_endpoint_held) == 1 unless max by (cluster) (trivet_endpoint_up) == 1
        for: 30s
        labels: { severity: critical }
        annotations: { summary: no host holds the virtual IP, remedy: trivet doctor --fix }
      - alert: EndpointHeldByTwo
        expr: sum by (cluster) (trivet_endpoint_held) > 1
        for: 30s
        labels: { severity: critical }
        annotations: { summary: "{{ $value }} hosts hold the virtual IP", remedy: trivet doctor }
      - alert: EndpointUnreachable
        expr: max by (cluster, host) (trivet_endpoint_up) == 0
        for: 1m
        labels: { severity: critical }
        annotations: { summary: "{{ $labels.host }} does not reach the API", remedy: trivet doctor }
      - alert: ApiserverDown
        expr: max by (cluster, host) (up{job="apiserver-health"}) == 0
        for: 20s
        labels: { severity: warning }
        annotations: { summary: "the apiserver on {{ $labels.host }} does not answer", remedy: trivet doctor }
      - alert: NodeDown
        expr: min by (cluster, host) (up{job="trivet"}) == 0 or max by (cluster, host) (trivet_kubelet_up) == 0
        for: 20s
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.host }} or its kubelet does not answer"
          remedy: "trivet doctor; if the host is lost: trivet replace {{ $labels.host }}"
      - alert: CertificatesEnding
        # 30 days; for a short-lived certificate, a twelfth of its life.
        expr: min by (cluster, host) (trivet_certificate_expiry_timestamp_seconds - time() < clamp_max(trivet_certificate_life_seconds / 12, 30 * 86400))
        for: 5m
        labels: { severity: warning }
        annotations: { summary: "a certificate on {{ $labels.host }} ends soon, and has not been renewed", remedy: trivet certs renew }
      - alert: BackupTooOld
        expr: time() - max by (cluster) (trivet_backup_timestamp_seconds) > max by (cluster) (trivet_backup_interval_seconds) + 3600
        for: 5m
        labels: { severity: warning }
        annotations: { summary: "no backup has been made for {{ $value | humanizeDuration }}", remedy: trivet backup now }
