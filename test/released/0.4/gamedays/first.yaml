# A first game day, in 15 minutes: does a team notice a lost leader, and does nothing else?
# Write staging.yaml with `drill attach … --save staging.yaml`, then `drill gameday check gamedays/first.yaml`.
name: Lose the leader
cluster: ../staging.yaml
roles: { owner: storage-lead, coordinator: on-call, reporter: on-call-2 }
hypothesis:
  - { check: writes, maxGap: 5s }
stopConditions:
  - { check: writes, maxGap: 30s }
stages:
  - { backup: backups }
  - { drill: steady-state, expect: A healthy cluster }
  - { drill: kill, for: 1m, expect: 'One short pause of writes, and nobody is paged' }
  - { pause: Compare the dashboards with what you expected, for: 5m }
  - { drill: partition, for: 1m, expect: The same as before }
