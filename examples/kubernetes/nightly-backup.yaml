# A verified backup of the StatefulSet `etcd` every night. Apply it in the same namespace.
apiVersion: v1
kind: ServiceAccount
metadata: { name: drill }
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata: { name: drill }
rules:
  - { apiGroups: [apps], resources: [statefulsets], verbs: [get] }
  - { apiGroups: [''], resources: [pods, pods/log, configmaps], verbs: [get] }
  - apiGroups: ['']
    resources: [pods/portforward]
    # More names than pods, so that the backup goes on after the StatefulSet has grown.
    resourceNames: [etcd-0, etcd-1, etcd-2, etcd-3, etcd-4, etcd-5, etcd-6, etcd-7, etcd-8]
    verbs: [get, create]
  - apiGroups: ['']
    resources: [secrets]
    resourceNames: [etcd] # those with the certificates and the password
    verbs: [get]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata: { name: drill }
roleRef: { apiGroup: rbac.authorization.k8s.io, kind: Role, name: drill }
subjects: [{ kind: ServiceAccount, name: drill }]
---
apiVersion: v1
kind: PersistentVolumeClaim
metadata: { name: etcd-backups }
spec:
  accessModes: [ReadWriteOnce]
  resources: { requests: { storage: 10Gi } }
---
apiVersion: batch/v1
kind: CronJob
metadata: { name: etcd-backup }
spec:
  schedule: '15 1 * * *'
  concurrencyPolicy: Forbid
  jobTemplate:
    spec:
      backoffLimit: 0
      activeDeadlineSeconds: 3600
      template:
        spec:
          serviceAccountName: drill
          restartPolicy: Never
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
                  drill backup --on /tmp/cluster.yaml --to /backups/etcd --keep 7d
              env:
                - { name: NAMESPACE, valueFrom: { fieldRef: { fieldPath: metadata.namespace } } }
                - name: DRILL_WEBHOOK
                  valueFrom: { secretKeyRef: { name: drill, key: webhook, optional: true } }
              securityContext:
                allowPrivilegeEscalation: false
                capabilities: { drop: [ALL] }
              volumeMounts: [{ name: backups, mountPath: /backups }]
          volumes: [{ name: backups, persistentVolumeClaim: { claimName: etcd-backups } }]
