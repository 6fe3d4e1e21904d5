members:
  - endpoint: http://172.30.15.131:2379
    container: shop-etcd-1
  - endpoint: http://172.30.15.132:2379
    container: shop-etcd-2
  - endpoint: http://172.30.15.133:2379
    container: shop-etcd-3
