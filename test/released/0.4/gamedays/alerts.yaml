# Do the alerts fire, and does somebody come? On the second Tuesday of each month at ten.
name: Does anybody notice?
cluster: ../staging.yaml
roles: { owner: storage-lead, coordinator: on-call, reporter: on-call-2 }
schedule: { cron: '0 10 * * 2#2', timeZone: Europe/Berlin }
hypothesis:
  - { prometheus: 'http://prometheus:9090', query: max(etcd_server_has_leader), is: '>= 1' }
  - { check: writes, maxGap: 5s }
stopConditions:
  - { prometheus: 'http://prometheus:9090', alert: CheckoutErrorsHigh }
stages:
  - {
      fault: stop,
      target: follower,
      for: 10m,
      expect: 'Somebody is paged after 3 minutes',
      # From compose/alerts.yaml
      expectAlert: { prometheus: 'http://prometheus:9090', name: EtcdMemberDown, within: 5m },
    }
  - { pause: 'Who was paged, and did the runbook help?' }
notify: [{ webhook: '${SLACK_WEBHOOK}', on: [start, stop, end] }]
