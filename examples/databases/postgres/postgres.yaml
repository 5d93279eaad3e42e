# One PostgreSQL pod, on a volume that forgets what was not synced when its node loses power.
# Anyone in the cluster may connect without a password, which suits only an experiment.
apiVersion: v1
kind: Service
metadata: { name: pg }
spec:
  selector: { app: pg }
  ports: [{ port: 5432 }]
---
apiVersion: apps/v1
kind: StatefulSet
metadata: { name: pg }
spec:
  selector:
    matchLabels: { app: pg }
  template:
    metadata:
      labels: { app: pg }
    spec:
      securityContext: { runAsUser: 65534, runAsGroup: 65534, fsGroup: 65534 }
      containers:
        - name: postgres
          image: postgres:17
          command:
            - sh
            - -ec
            - |
                if [ ! -e /data/pg ]; then
                  initdb --username postgres --auth trust /data/pg
                  echo "host all all all trust" >>/data/pg/pg_hba.conf
                  echo "create table writes (n int)" | postgres --single -D /data/pg postgres
                fi
                chmod 700 /data/pg
                exec postgres -D /data/pg -k /tmp -h '*' -c fsync="$FSYNC" -c synchronous_commit="${SYNCHRONOUS_COMMIT:-on}"
          envFrom: [{ configMapRef: { name: pg } }]
          readinessProbe: {
            exec: { command: [pg_isready, -h, localhost, -U, postgres] },
            periodSeconds: 1,
            timeoutSeconds: 5,
          }
          volumeMounts: [{ name: data, mountPath: /data }]
  volumeClaimTemplates:
    - metadata: { name: data }
      spec: { storageClassName: crash-test, accessModes: [ReadWriteOnce], resources: { requests: { storage: 1Gi } } }
