# A short set of alert rules for etcd. `drill alerts compose/alerts.yaml` tests them with faults.
# They need the job `etcd`, and work with any other labels. With TLS, EtcdCertificateExpires needs blackbox_exporter.
groups:
  - name: etcd-essentials
    rules:
      - alert: EtcdMemberDown
        expr: up{job="etcd"} == 0
        for: 3m
        labels: { severity: warning }
        annotations:
          summary: etcd member {{ $labels.instance }} is down. The cluster may not survive another failure.
      - alert: EtcdQuorumLost
        # Learners are targets, too, so half of the targets may be down while the cluster has a leader.
        expr: |
          sum by (job, namespace, cluster) (up{job="etcd"}) <= count by (job, namespace, cluster) (up{job="etcd"}) / 2
          unless max by (job, namespace, cluster) (etcd_server_has_leader{job="etcd"}) == 1
          or max by (job, namespace, cluster) (etcd_server_has_leader{job="etcd"}) == 0
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: etcd has no quorum or no leader, and accepts no writes.
      - alert: EtcdLeaderUnstable
        # A restarted member counts one change too many, so the median of the members decides.
        expr: |
          quantile by (job, namespace, cluster) (0.5, increase(etcd_server_leader_changes_seen_total{job="etcd"}[15m])) > 4
        for: 1m
        labels: { severity: warning }
        annotations:
          summary: etcd changed its leader {{ $value | humanize }} times in 15 minutes. Check disks, CPU and network.
      - alert: EtcdDiskSlow
        expr: |
          histogram_quantile(0.99, rate(etcd_disk_wal_fsync_duration_seconds_bucket{job="etcd"}[5m])) > 0.5
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: The disk of etcd member {{ $labels.instance }} takes {{ $value | humanizeDuration }} for a sync.
      - alert: EtcdSpaceLow
        # Without a quota, the metric is negative.
        expr: |
          etcd_mvcc_db_total_size_in_bytes{job="etcd"} / (etcd_server_quota_backend_bytes{job="etcd"} > 0) > 0.8
        for: 5m
        labels: { severity: critical }
        annotations:
          summary: etcd member {{ $labels.instance }} uses {{ $value | humanizePercentage }} of its quota. At 100 %, etcd rejects writes.
      - alert: EtcdRequestsFailing
        # Without a quorum, clients give up before etcd does, which counts as `Canceled`.
        expr: |
          sum by (job, namespace, cluster) (rate(grpc_server_handled_total{job="etcd", grpc_service="etcdserverpb.KV", grpc_code=~"Canceled|Unknown|DeadlineExceeded|ResourceExhausted|Internal|Unavailable|DataLoss"}[5m]))
          / sum by (job, namespace, cluster) (rate(grpc_server_handled_total{job="etcd", grpc_service="etcdserverpb.KV"}[5m])) > 0.05
        for: 5m
        labels: { severity: critical }
        annotations:
          summary: etcd fails {{ $value | humanizePercentage }} of its requests.
      - alert: EtcdCertificateExpires
        expr: probe_ssl_earliest_cert_expiry - time() < 14 * 24 * 3600
        for: 1m
        labels: { severity: warning }
        annotations:
          summary: The certificate of {{ $labels.instance }} expires in {{ $value | humanizeDuration }}.
  # These need `--metrics-file` of `drill backup` and `drill rehearse`, and the textfile collector of the node exporter.
  # The limits suit a backup every night and a rehearsal every week.
  - name: etcd-backups
    rules:
      - alert: EtcdBackupTooOld
        expr: time() - drill_backup_last_success_timestamp_seconds > 26 * 3600
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: The backup job {{ $labels.name }} on {{ $labels.instance }} has not succeeded for more than 26 hours.
      # Only for `--follow`. With `--incremental`, raise the limit above the interval of its timer.
      - alert: EtcdChangesBehind
        expr: time() - drill_backup_current_timestamp_seconds > 120
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: The continuous backup {{ $labels.name }} on {{ $labels.instance }} is {{ $value | humanizeDuration }} behind.
      - alert: EtcdBackupMissing
        expr: absent(drill_backup_last_success_timestamp_seconds)
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: No backup of etcd is reported. Check the timer, its --metrics-file and the node exporter.
      - alert: EtcdRehearsalTooOld
        expr: time() - drill_rehearsal_last_success_timestamp_seconds > 8 * 24 * 3600
        for: 1m
        labels: { severity: warning }
        annotations:
          summary: The rehearsal job {{ $labels.name }} on {{ $labels.instance }} has not succeeded for more than 8 days.
      - alert: EtcdRehearsalMissing
        expr: absent(drill_rehearsal_last_success_timestamp_seconds)
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: No rehearsal of a restore is reported. Check the timer, its --metrics-file and the node exporter.
