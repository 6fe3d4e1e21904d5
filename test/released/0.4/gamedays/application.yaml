name: Probe the shop
cluster: ../clusters/pods.yaml
backup: false
allowStop: true
application: ../applications/checkout.yaml
hypothesis: [{ probe: checkout }] # its expectations hold
stopConditions: [{ probe: checkout, maxGap: 30s }]
stages:
  - { fault: stop, target: follower, for: 1m, settle: 20m }
  - { drill: drain }
  - { rehearse: backups, etcd: 3.7.5 }
  - { exercise: no-member-starts }
notify: [{ webhook: '${SLACK_WEBHOOK}', on: [failure] }]
