# Does PostgreSQL keep its commits through losses of power with synchronous_commit=off? See docs/databases.md.
apiVersion: sauropod.dev/v1alpha1
kind: Experiment
cluster: { controlPlanes: 1, workers: 2, timers: upstream, manifests: [postgres.yaml, fsync-on.yaml] }
traffic:
  - name: writer
    pod: { image: "postgres:17", command: [sh, writer.sh], files: [writer.sh] }
steps:
  - { sleep: 5s }
  - { kill: node-of/statefulset/pg, for: 2s }
  - { wait: statefulset/pg, timeout: 2m }
rounds: 3
vary: { cluster.manifests.1: [fsync-on.yaml, synchronous-commit-off.yaml] }
expect: { lost: 0 }
