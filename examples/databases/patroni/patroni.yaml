# Three PostgreSQL pods on three nodes. Patroni keeps its lock in the Endpoints pg, which therefore lead to the primary.
# Anyone in the cluster may connect without a password, which suits only an experiment.
apiVersion: v1
kind: Service
metadata: { name: pg }
spec:
  ports: [{ name: postgresql, port: 5432 }]
---
apiVersion: v1
kind: ServiceAccount
metadata: { name: patroni }
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata: { name: patroni }
rules:
  - { apiGroups: [""], resources: [endpoints, services, pods], verbs: [get, list, watch, create, patch, update] }
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata: { name: patroni }
roleRef: { apiGroup: rbac.authorization.k8s.io, kind: Role, name: patroni }
subjects: [{ kind: ServiceAccount, name: patroni }]
---
apiVersion: apps/v1
kind: StatefulSet
metadata: { name: pg }
spec:
  replicas: 3
  selector:
    matchLabels: { app: pg }
  template:
    metadata:
      labels: { app: pg, cluster-name: pg }
    spec:
      serviceAccountName: patroni
      securityContext: { runAsUser: 65534, runAsGroup: 65534, fsGroup: 65534 }
      affinity:
        podAntiAffinity:
          requiredDuringSchedulingIgnoredDuringExecution:
            - { topologyKey: kubernetes.io/hostname, labelSelector: { matchLabels: { app: pg } } }
      containers:
        - name: patroni
          image: ghcr.io/zalando/spilo-17:4.0-p2
          command:
            - sh
            - -c
            - |
                cat >/tmp/patroni.yaml <<END
                scope: pg
                name: $HOSTNAME
                kubernetes:
                  { labels: { app: pg }, use_endpoints: true, pod_ip: $POD_IP, ports: [{ name: postgresql, port: 5432 }] }
                restapi: { listen: "0.0.0.0:8008", connect_address: "$POD_IP:8008" }
                bootstrap:
                  dcs:
                    ttl: 20
                    loop_wait: 3
                    retry_timeout: 7
                    synchronous_mode: $SYNCHRONOUS
                    synchronous_mode_strict: $SYNCHRONOUS
                    postgresql: { use_pg_rewind: true }
                postgresql:
                  listen: 0.0.0.0:5432
                  connect_address: $POD_IP:5432
                  data_dir: /data/pg
                  pgpass: /tmp/pgpass
                  parameters: { unix_socket_directories: /tmp }
                  pg_hba: [local all all trust, host all all all trust, host replication all all trust]
                  authentication: { superuser: { username: postgres }, replication: { username: replicator } }
                END
                chmod 700 /data/pg 2>/dev/null
                exec patroni /tmp/patroni.yaml
          env: [{ name: POD_IP, valueFrom: { fieldRef: { fieldPath: status.podIP } } }]
          envFrom: [{ configMapRef: { name: patroni } }]
          readinessProbe: { httpGet: { path: /readiness, port: 8008 }, periodSeconds: 2, timeoutSeconds: 5 }
          volumeMounts: [{ name: data, mountPath: /data }]
  volumeClaimTemplates:
    - metadata: { name: data }
      spec: { accessModes: [ReadWriteOnce], resources: { requests: { storage: 1Gi } } }
