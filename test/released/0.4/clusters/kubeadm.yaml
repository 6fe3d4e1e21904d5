members:
  - { endpoint: 'https://10.0.0.1:2379', host: cp-1 }
tls:
  host: cp-1
  ca: /etc/kubernetes/pki/etcd/ca.crt
  cert: /etc/kubernetes/pki/etcd/healthcheck-client.crt
  key: /etc/kubernetes/pki/etcd/healthcheck-client.key
