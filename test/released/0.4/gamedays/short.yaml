name: Pause a follower
cluster: ../clusters/attached.yaml
backup: ../backups
application: ../applications/shop.yaml
roles: { owner: storage-lead, coordinator: on-call, reporter: on-call-2 }
hypothesis: [{ check: writes, maxGap: 10s }, { probe: orders }]
stopConditions: [{ probe: status, maxGap: 30s }]
stages:
  - { backup: ../backups, keepLast: 1 }
  - { fault: pause, target: follower, for: 2s, settle: 1s, expect: Nobody is paged }
  - { pause: Compare the dashboards, for: 6s }
