members:
  - { endpoint: https://10.0.0.1:2379, host: ssh://root@etcd-1 }
  - { endpoint: https://10.0.0.2:2379, container: staging-etcd2-1 }
  - { container: staging-etcd3-1 } # at the address that Docker has given it
tls: { ca: ca.pem, cert: client.pem, key: client-key.pem }
user: drill # the password is in DRILL_PASSWORD
