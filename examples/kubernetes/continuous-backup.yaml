# Saves every change of the StatefulSet `etcd`. It needs the account, the role and the volume of nightly-backup.yaml, and
# takes the place of its CronJob. Choose a volume that outlives those of etcd.
apiVersion: apps/v1
kind: Deployment
metadata: { name: etcd-follow }
spec:
  replicas: 1
  strategy: { type: Recreate } # only one follower may write to a folder
  selector: { matchLabels: { app: etcd-follow } }
  template:
    metadata: { labels: { app: etcd-follow } }
    spec:
      serviceAccountName: drill
      securityContext:
        runAsUser: 1000
        runAsNonRoot: true
        fsGroup: 1000
        fsGroupChangePolicy: OnRootMismatch
        seccompProfile: { type: RuntimeDefault }
      containers:
        - name: drill
          image: registry.example.com/etcd-drill:1.0.0 # `npm run image` builds it
          command:
            - sh
            - -ec
            - |
              drill attach "k8s:$NAMESPACE/etcd" --save /tmp/cluster.yaml >/dev/null
              exec drill backup --follow --on /tmp/cluster.yaml --to /backups/etcd --keep 7d
          env:
            - { name: NAMESPACE, valueFrom: { fieldRef: { fieldPath: metadata.namespace } } }
            - name: DRILL_WEBHOOK
              valueFrom: { secretKeyRef: { name: drill, key: webhook, optional: true } }
          securityContext:
            allowPrivilegeEscalation: false
            capabilities: { drop: [ALL] }
          volumeMounts: [{ name: backups, mountPath: /backups }]
      volumes: [{ name: backups, persistentVolumeClaim: { claimName: etcd-backups } }]
