# Everything that a planned restart of the machines needs, under load.
name: Planned maintenance
cluster: ../staging.yaml
hypothesis:
  - { check: writes, maxGap: 2s }
stages:
  - { backup: backups }
  - { drill: leader-transfer, expect: Writes pause for less than a second }
  - { drill: rolling-restart, expect: No client notices }
  - { rehearse: backups, expect: The backup restores with every key }
