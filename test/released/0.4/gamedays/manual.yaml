name: Lose the leader
cluster: staging.yaml # or { members: 3 } to start one
roles: { owner: storage-lead, coordinator: on-call, reporter: on-call-2 }
schedule: { cron: '0 10 * * 2#2', timeZone: Europe/Berlin } # the second Tuesday of each month
hypothesis: # must be true before, during and after each stage
  - { check: writes, maxGap: 5s } # a healthy cluster may take 4.2 s to replace its leader
  - { prometheus: 'http://prometheus:9090', query: max(etcd_server_has_leader), is: '>= 1' }
stopConditions: # must be true, or everything is reverted
  - { check: writes, maxGap: 30s }
  - { prometheus: 'http://prometheus:9090', alert: CheckoutErrorsHigh }
stages:
  - { backup: backups, keep: 4w } # or keepLast: 10
  - { drill: partition, target: leader, for: 2m, expect: Nobody is paged }
  - { pause: Compare the dashboards }
  - { fault: pause, target: follower, for: 5m }
  - { rehearse: backups }
  - fault: stop
    for: 10m
    expectAlert: { prometheus: 'http://prometheus:9090', name: EtcdMemberDown, within: 5m }
notify: [{ webhook: '${SLACK_WEBHOOK}', on: [start, stop, end] }] # or [failure], for days that do not pass
