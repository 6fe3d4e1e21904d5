kubernetes:
  context: staging
  namespace: shop
  secret: etcd-client
  toolbox: registry.example.com/drill-toolbox:1
members: [{ pod: etcd-0 }, { pod: etcd-1 }, { pod: etcd-2 }]
