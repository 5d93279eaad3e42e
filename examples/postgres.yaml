# PostgreSQL, with a first table, and data that outlives its pod. Needs isolated containers: sauropod up --runtime container
#
#   kubectl apply -f examples/postgres.yaml
#   kubectl rollout status statefulset/postgres
#   kubectl exec postgres-0 -- psql -U postgres -c 'select * from notes'
#   kubectl run psql -it --rm --restart=Never --image=postgres:17 --env=PGPASSWORD=change-me -- psql -h postgres -U postgres
apiVersion: v1
kind: Secret
metadata: { name: postgres }
stringData: { password: change-me }
---
apiVersion: v1
kind: ConfigMap
metadata: { name: postgres }
data:
  notes.sql: |
    create table notes (id serial primary key, text text not null);
    insert into notes (text) values ('made when the data directory was empty');
---
apiVersion: v1
kind: Service
metadata: { name: postgres }
spec:
  selector: { app: postgres }
  ports: [{ port: 5432 }]
---
apiVersion: apps/v1
kind: StatefulSet
metadata: { name: postgres }
spec:
  serviceName: postgres
  selector:
    matchLabels: { app: postgres }
  template:
    metadata:
      labels: { app: postgres }
    spec:
      containers:
        - name: postgres
          image: postgres:17
          env:
            - name: POSTGRES_PASSWORD
              valueFrom: { secretKeyRef: { name: postgres, key: password } }
            - { name: PGDATA, value: /var/lib/postgresql/data/pgdata }
          ports: [{ containerPort: 5432 }]
          volumeMounts:
            - { name: data, mountPath: /var/lib/postgresql/data }
            - { name: first, mountPath: /docker-entrypoint-initdb.d }
          readinessProbe:
            exec: { command: [pg_isready, -U, postgres] }
            periodSeconds: 2
          resources:
            requests: { cpu: 100m, memory: 128Mi }
            limits: { memory: 512Mi }
      volumes:
        - name: first
          configMap: { name: postgres }
        - name: data # a directory of this machine, which kubectl delete leaves as it is
          hostPath: { path: /tmp/sauropod-postgres, type: DirectoryOrCreate }
