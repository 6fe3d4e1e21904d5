groups:
  - name: etcd
    rules:
      - alert: EtcdMemberDown
        expr: up{job="etcd"} == 0
        for: 45s
        labels: { severity: warning }
      - alert: EtcdClusterDown
        expr: up{job="etcd"} == 0
        for: 30s
        labels: { severity: critical }
      - alert: EtcdSpaceLow
        expr: etcd_mvcc_db_total_size_in_bytes / etcd_server_quota_backend_bytes > 0.8
        for: 30s
        labels: { severity: critical }
