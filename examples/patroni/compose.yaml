# Two nodes of PostgreSQL under Patroni. drill sets DRILL_HOSTS to the members of its cluster.
x-node: &node
  image: ${PATRONI_IMAGE:-patroni-example}
  build: .
  user: postgres
  init: true
  command:
    - sh
    - -c
    - |
      export PATRONI_NAME=$$(hostname) PATRONI_ETCD3_HOSTS=$$DRILL_HOSTS
      export PATRONI_RESTAPI_CONNECT_ADDRESS=$$PATRONI_NAME:8008
      export PATRONI_POSTGRESQL_CONNECT_ADDRESS=$$PATRONI_NAME:5432
      echo "$$CONFIGURATION" >/tmp/patroni.yaml
      exec patroni /tmp/patroni.yaml
  environment:
    # The psql in /usr/bin is a Perl script, which is too slow to run several times a second.
    PATH: /usr/lib/postgresql/17/bin:/usr/bin:/bin
    PGHOST: /tmp
    CONFIGURATION: |
      scope: example
      restapi: { listen: '0.0.0.0:8008' }
      bootstrap:
        post_bootstrap: psql -c 'CREATE TABLE probe (value bigint)' -d
        dcs:
          ttl: 30
          loop_wait: 10
          retry_timeout: 10
          failsafe_mode: ${FAILSAFE_MODE:-false}
          postgresql: { use_pg_rewind: true }
        initdb: [data-checksums, no-sync]
      postgresql:
        listen: 0.0.0.0:5432
        data_dir: /var/lib/postgresql/data
        parameters: { unix_socket_directories: /tmp }
        pg_hba: [local all all trust, local replication all trust, host all all samenet trust, host replication all samenet trust]
        authentication:
          superuser: { username: postgres }
          replication: { username: replicator }
  # drill waits until both nodes can answer a query.
  healthcheck:
    test: [CMD, psql, -c, SELECT FROM probe LIMIT 1]
    interval: 3s
    start_period: 5m

services:
  pg1: { <<: *node, hostname: pg1 }
  pg2: { <<: *node, hostname: pg2 }
