# Three pods on three nodes, each with Redis and a Sentinel. The first pod begins as the primary.
apiVersion: v1
kind: Service
metadata: { name: sentinel }
spec:
  selector: { app: redis }
  ports: [{ port: 26379 }]
---
apiVersion: apps/v1
kind: StatefulSet
metadata: { name: redis }
spec:
  replicas: 3
  selector:
    matchLabels: { app: redis }
  template:
    metadata:
      labels: { app: redis }
    spec:
      affinity:
        podAntiAffinity:
          requiredDuringSchedulingIgnoredDuringExecution:
            - { topologyKey: kubernetes.io/hostname, labelSelector: { matchLabels: { app: redis } } }
      initContainers:
        - name: configure
          image: redis:7.4
          command:
            - sh
            - -c
            - |
                ask() { timeout 2 redis-cli -h "$SENTINEL_SERVICE_HOST" -p 26379 sentinel get-master-addr-by-name main | head -1; }
                until primary=$(ask); [ -n "$primary" ] || [ "$HOSTNAME" = redis-0 ]; do sleep 1; done
                echo "protected-mode no" | tee /data/redis.conf >/data/sentinel.conf
                [ -z "$primary" ] || [ "$primary" = "$POD_IP" ] || echo "replicaof $primary 6379" >>/data/redis.conf
                cat >>/data/sentinel.conf <<END
                sentinel monitor main ${primary:-$POD_IP} 6379 2
                sentinel down-after-milliseconds main 5000
                sentinel failover-timeout main 10000
                END
          env: [{ name: POD_IP, valueFrom: { fieldRef: { fieldPath: status.podIP } } }]
          volumeMounts: [{ name: data, mountPath: /data }]
      containers:
        - name: redis
          image: redis:7.4
          command: [sh, -c, "exec redis-server /data/redis.conf --dir /data --repl-diskless-sync-delay 0 $OPTIONS"]
          envFrom: [{ configMapRef: { name: redis } }]
          volumeMounts: [{ name: data, mountPath: /data }]
        - name: sentinel
          image: redis:7.4
          command: [redis-server, /data/sentinel.conf, --sentinel]
          volumeMounts: [{ name: data, mountPath: /data }]
          # A Sentinel can only promote the replicas that it has heard of, so pod N waits until it knows N of them.
          startupProbe:
            exec:
              command: [
                sh,
                -c,
                'test "$(redis-cli -p 26379 sentinel replicas main | grep -c ^ip$)" -ge "${HOSTNAME##*-}"',
              ]
            periodSeconds: 1
            timeoutSeconds: 5
            failureThreshold: 60
      volumes: [{ name: data, emptyDir: {} }]
