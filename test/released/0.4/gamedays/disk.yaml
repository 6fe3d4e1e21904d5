# A disk fills up on a Friday afternoon. Needs members whose data has a file system of its own.
name: The disk is full
cluster: ../staging.yaml
hypothesis:
  - { check: writes, maxGap: 5s }
stopConditions:
  - { check: writes, maxGap: 1m }
stages:
  - { fault: disk-full, target: follower, for: 5m, expect: An alert before etcd exits }
  - { pause: 'Which alert came first, and how would you free space?', for: 10m }
  - { drill: disk-full, target: leader, for: 1m, expect: Another member takes over }
