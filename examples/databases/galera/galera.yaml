# Three members of MariaDB with Galera. They leave worker-4 to the client.
# Anyone in the cluster may connect without a password, which suits only an experiment.
apiVersion: v1
kind: Service
metadata: { name: galera }
spec:
  selector: { app: galera }
  ports: [{ port: 3306 }]
---
apiVersion: v1
kind: Service
metadata: { name: galera-peers }
spec:
  clusterIP: None
  selector: { app: galera }
  ports: [{ port: 4567 }]
  publishNotReadyAddresses: true
---
apiVersion: apps/v1
kind: StatefulSet
metadata: { name: galera }
spec:
  replicas: 3
  selector:
    matchLabels: { app: galera }
  template:
    metadata:
      labels: { app: galera }
    spec:
      securityContext: { runAsUser: 65534, runAsGroup: 65534, fsGroup: 65534 }
      affinity:
        nodeAffinity:
          requiredDuringSchedulingIgnoredDuringExecution:
            nodeSelectorTerms:
              - matchExpressions: [{ key: kubernetes.io/hostname, operator: NotIn, values: [worker-4] }]
      containers:
        - name: galera
          image: mariadb:10.11
          command:
            - sh
            - -ec
            - |
                # A loss of power may change the pod's address, which the DNS learns a little later.
                until getent hosts galera-peers >/tmp/peers && grep -qwF "$(hostname -i)" /tmp/peers; do sleep 1; done
                peers=$(cut -d' ' -f1 /tmp/peers | paste -sd,)
                cat >/tmp/my.cnf <<END
                [mysqld]
                datadir=/data/db
                socket=/tmp/mysql.sock
                skip_name_resolve
                binlog_format=row
                innodb_log_file_size=16M
                innodb_flush_log_at_trx_commit=$FLUSH_LOG
                wsrep_provider=/usr/lib/galera/libgalera_smm.so
                wsrep_provider_options=gcache.size=16M
                wsrep_node_address=$(hostname -i)
                wsrep_cluster_address=gcomm://$peers
                END
                server="mariadbd --defaults-file=/tmp/my.cnf --wsrep-on"
                if [ ! -e /data/db ] && [ "$HOSTNAME" = galera-0 ]; then
                  printf '%s;\n' "flush privileges" "create database app" "create table app.writes (n int primary key)" \
                    "create user writer" "grant all on app.* to writer" >/tmp/init.sql
                  mariadb-install-db --defaults-file=/tmp/my.cnf --skip-test-db
                  mariadbd --defaults-file=/tmp/my.cnf --bootstrap </tmp/init.sql
                  exec $server --wsrep-new-cluster
                fi
                mkdir -p /data/db
                # The members form their last primary component again, each from the position that InnoDB has recovered.
                [ ! -e /data/db/mysql ] || position=$($server --wsrep-recover 2>&1 | sed -n 's/.*Recovered position: //p')
                exec $server ${position:+--wsrep-start-position=$position}
          envFrom: [{ configMapRef: { name: galera } }]
          readinessProbe:
            exec: { command: [mariadb, -h, 127.0.0.1, -u, writer, app, -e, select 1 from writes limit 1] }
            periodSeconds: 1
            timeoutSeconds: 5
          volumeMounts: [{ name: data, mountPath: /data }]
  volumeClaimTemplates:
    - metadata: { name: data }
      spec: { storageClassName: crash-test, accessModes: [ReadWriteOnce], resources: { requests: { storage: 1Gi } } }
