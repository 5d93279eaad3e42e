# Does CloudNativePG lose writes when its primary is cut off together with a client? See docs/databases.md.
# First save the operator's release manifest beside this file, as operator.yaml:
# https://github.com/cloudnative-pg/cloudnative-pg/releases/download/v1.30.0/cnpg-1.30.0.yaml
apiVersion: sauropod.dev/v1alpha1
kind: Experiment
cluster: { controlPlanes: 1, workers: 4, timers: upstream, manifests: [operator.yaml, asynchronous.yaml] }
setup:
  - { wait: cluster.postgresql.cnpg.io/pg, condition: Ready }
  - exec: service/pg-rw
    command: [psql, -d, app, -c, "create table writes (client text, n int); grant all on writes to app"]
traffic:
  - name: near
    pod: &writer
      image: "ghcr.io/zalando/spilo-17:4.0-p2" # any image with Python and psycopg2
      command: [python3, writer.py]
      files: [writer.py]
      envFrom: [{ prefix: APP_, secretRef: { name: pg-app } }]
    from: node-of/service/pg-rw
  - { name: far, pod: *writer }
steps:
  - { partition: node-of/service/pg-rw, for: 2m }
  - { wait: cluster.postgresql.cnpg.io/pg, condition: Ready }
vary: { cluster.manifests.1: [asynchronous.yaml, synchronous.yaml] }
expect: { lost: 0 }
