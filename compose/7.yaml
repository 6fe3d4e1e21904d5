# 7 members of etcd, for experiments and as an example of a staging cluster.
#
#   docker compose -f compose/7.yaml up -d
#   drill attach compose:etcd-7 --save practice.yaml
#   drill run partition --on practice.yaml --without-backup
#
# Their disks are in memory and hold 512 MB each: `down` deletes everything.
# For a dashboard at http://127.0.0.1:3000, and Prometheus with alerts at port 9090, add `--profile metrics`.
# For TLS, write `TLS=on docker compose …`, and fetch the certificates of clients:
#
#   docker compose -f compose/7.yaml cp disks:/certificates .
#   drill attach compose:etcd-7 --cacert certificates/ca.pem --cert certificates/client.pem --key certificates/client-key.pem
name: etcd-7

x-etcd: &etcd
  image: ${ETCD_IMAGE:-gcr.io/etcd-development/etcd:v3.7.5}
  restart: unless-stopped
  depends_on: { disks: { condition: service_healthy } }
  environment:
    ETCD_DATA_DIR: /data/etcd
    ETCD_LISTEN_PEER_URLS: http${TLS:+s}://0.0.0.0:2380
    ETCD_LISTEN_CLIENT_URLS: http${TLS:+s}://0.0.0.0:2379
    ETCD_LISTEN_METRICS_URLS: http://0.0.0.0:2381
    ETCD_INITIAL_CLUSTER_TOKEN: etcd-7
    ETCD_INITIAL_CLUSTER: etcd1=http${TLS:+s}://etcd1:2380,etcd2=http${TLS:+s}://etcd2:2380,etcd3=http${TLS:+s}://etcd3:2380,etcd4=http${TLS:+s}://etcd4:2380,etcd5=http${TLS:+s}://etcd5:2380,etcd6=http${TLS:+s}://etcd6:2380,etcd7=http${TLS:+s}://etcd7:2380
    ETCD_AUTO_COMPACTION_MODE: periodic
    ETCD_AUTO_COMPACTION_RETENTION: 1h
    ETCD_TRUSTED_CA_FILE: &ca ${TLS:+/certificates/ca.pem}
    ETCD_CERT_FILE: &cert ${TLS:+/certificates/member.pem}
    ETCD_KEY_FILE: &key ${TLS:+/certificates/member-key.pem}
    ETCD_CLIENT_CERT_AUTH: &secured ${TLS:+true}
    ETCD_PEER_TRUSTED_CA_FILE: *ca
    ETCD_PEER_CERT_FILE: *cert
    ETCD_PEER_KEY_FILE: *key
    ETCD_PEER_CLIENT_CERT_AUTH: *secured
    ETCDCTL_ENDPOINTS: http${TLS:+s}://127.0.0.1:2379
    ETCDCTL_CACERT: *ca
    ETCDCTL_CERT: *cert
    ETCDCTL_KEY: *key
  healthcheck: { test: [CMD, etcdctl, endpoint, health], interval: 10s, start_period: 30s }

services:
  # A disk in memory lives as long as a container uses it.
  disks:
    image: ${TOOLS_IMAGE:-docker.io/alpine/openssl:3.5.4}
    restart: unless-stopped
    environment: { TLS: '${TLS:-}' }
    entrypoint: [sh, -c]
    command:
      - |
        set -e; cd /certificates
        sign() { # NAME ALTERNATIVE-NAMES
          openssl req -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -subj "/CN=$$1" -keyout $$1-key.pem -out $$1.csr
          printf 'subjectAltName=%s\nextendedKeyUsage=serverAuth,clientAuth\n' "$$2" >ext
          openssl x509 -req -in $$1.csr -CA ca.pem -CAkey ca-key.pem -CAcreateserial -days 365 -extfile ext -out $$1.pem
        }
        if [ -n "$$TLS" ] && [ ! -e ca.pem ]; then
          openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -subj /CN=etcd-7 -days 365 -keyout ca-key.pem -out ca.pem
          sign member IP:127.0.0.1,DNS:localhost,DNS:etcd1,DNS:etcd2,DNS:etcd3,DNS:etcd4,DNS:etcd5,DNS:etcd6,DNS:etcd7
          sign client DNS:client
          rm *.csr *.srl ext
        fi
        touch /tmp/ready; exec sleep infinity
    init: true
    healthcheck: { test: [CMD, test, -e, /tmp/ready], interval: 1s }
    volumes:
      [
        'disk1:/disk1',
        'disk2:/disk2',
        'disk3:/disk3',
        'disk4:/disk4',
        'disk5:/disk5',
        'disk6:/disk6',
        'disk7:/disk7',
        'certificates:/certificates',
      ]
  etcd1:
    <<: *etcd
    command: etcd --name etcd1 --advertise-client-urls http${TLS:+s}://etcd1:2379 --initial-advertise-peer-urls http${TLS:+s}://etcd1:2380
    ports: ['127.0.0.1:23791:2379']
    volumes: ['disk1:/data', 'certificates:/certificates:ro']
  etcd2:
    <<: *etcd
    command: etcd --name etcd2 --advertise-client-urls http${TLS:+s}://etcd2:2379 --initial-advertise-peer-urls http${TLS:+s}://etcd2:2380
    ports: ['127.0.0.1:23792:2379']
    volumes: ['disk2:/data', 'certificates:/certificates:ro']
  etcd3:
    <<: *etcd
    command: etcd --name etcd3 --advertise-client-urls http${TLS:+s}://etcd3:2379 --initial-advertise-peer-urls http${TLS:+s}://etcd3:2380
    ports: ['127.0.0.1:23793:2379']
    volumes: ['disk3:/data', 'certificates:/certificates:ro']
  etcd4:
    <<: *etcd
    command: etcd --name etcd4 --advertise-client-urls http${TLS:+s}://etcd4:2379 --initial-advertise-peer-urls http${TLS:+s}://etcd4:2380
    ports: ['127.0.0.1:23794:2379']
    volumes: ['disk4:/data', 'certificates:/certificates:ro']
  etcd5:
    <<: *etcd
    command: etcd --name etcd5 --advertise-client-urls http${TLS:+s}://etcd5:2379 --initial-advertise-peer-urls http${TLS:+s}://etcd5:2380
    ports: ['127.0.0.1:23795:2379']
    volumes: ['disk5:/data', 'certificates:/certificates:ro']
  etcd6:
    <<: *etcd
    command: etcd --name etcd6 --advertise-client-urls http${TLS:+s}://etcd6:2379 --initial-advertise-peer-urls http${TLS:+s}://etcd6:2380
    ports: ['127.0.0.1:23796:2379']
    volumes: ['disk6:/data', 'certificates:/certificates:ro']
  etcd7:
    <<: *etcd
    command: etcd --name etcd7 --advertise-client-urls http${TLS:+s}://etcd7:2379 --initial-advertise-peer-urls http${TLS:+s}://etcd7:2380
    ports: ['127.0.0.1:23797:2379']
    volumes: ['disk7:/data', 'certificates:/certificates:ro']
  prometheus:
    image: ${PROMETHEUS_IMAGE:-quay.io/prometheus/prometheus:v3.5.0}
    profiles: [metrics]
    ports: ['127.0.0.1:9090:9090']
    configs:
      - { source: scrape, target: /etc/prometheus/prometheus.yml }
      - { source: alerts, target: /etc/prometheus/alerts.yml }
  # Reads when certificates expire.
  blackbox:
    image: ${BLACKBOX_IMAGE:-quay.io/prometheus/blackbox-exporter:v0.27.0}
    profiles: [metrics]
    configs: [{ source: probe, target: /etc/blackbox_exporter/config.yml }]
  grafana:
    image: ${GRAFANA_IMAGE:-docker.io/grafana/grafana:12.1.0}
    profiles: [metrics]
    ports: ['127.0.0.1:3000:3000']
    environment:
      GF_AUTH_ANONYMOUS_ENABLED: 'true'
      GF_DASHBOARDS_DEFAULT_HOME_DASHBOARD_PATH: /dashboard.json
    configs:
      - { source: datasource, target: /etc/grafana/provisioning/datasources/prometheus.yaml }
      - { source: dashboard, target: /dashboard.json }

configs:
  alerts: { file: alerts.yaml }
  dashboard: { file: dashboard.json }
  datasource:
    content: |
      apiVersion: 1
      datasources: [{ name: Prometheus, uid: prometheus, type: prometheus, url: 'http://prometheus:9090', isDefault: true }]
  probe:
    content: |
      modules: { tls: { prober: tcp, tcp: { tls: true, tls_config: { insecure_skip_verify: true } } } }
  scrape:
    content: |
      global: { scrape_interval: 5s, evaluation_interval: 5s }
      rule_files: [/etc/prometheus/alerts.yml]
      scrape_configs:
        - job_name: etcd
          static_configs: [{ targets: [etcd1:2381, etcd2:2381, etcd3:2381, etcd4:2381, etcd5:2381, etcd6:2381, etcd7:2381] }]
        - job_name: certificates
          metrics_path: /probe
          params: { module: [tls] }
          static_configs: [{ targets: [etcd1:2379, etcd2:2379, etcd3:2379, etcd4:2379, etcd5:2379, etcd6:2379, etcd7:2379] }]
          relabel_configs:
            - { source_labels: [__address__], target_label: __param_target }
            - { source_labels: [__address__], target_label: instance }
            - { target_label: __address__, replacement: 'blackbox:9115' }

volumes:
  certificates:
  disk1: { driver: local, driver_opts: { type: tmpfs, device: tmpfs, o: size=512m } }
  disk2: { driver: local, driver_opts: { type: tmpfs, device: tmpfs, o: size=512m } }
  disk3: { driver: local, driver_opts: { type: tmpfs, device: tmpfs, o: size=512m } }
  disk4: { driver: local, driver_opts: { type: tmpfs, device: tmpfs, o: size=512m } }
  disk5: { driver: local, driver_opts: { type: tmpfs, device: tmpfs, o: size=512m } }
  disk6: { driver: local, driver_opts: { type: tmpfs, device: tmpfs, o: size=512m } }
  disk7: { driver: local, driver_opts: { type: tmpfs, device: tmpfs, o: size=512m } }
