# Does PostgreSQL keep its commits when its node loses power, with fsync and without? See docs/databases.md.
apiVersion: sauropod.dev/v1alpha1
kind: Experiment
cluster: { controlPlanes: 1, workers: 2, timers: upstream, manifests: [postgres.yaml, fsync-on.yaml] }
traffic:
  - { name: writer, pod: { image: "postgres:17", command: [sh, writer.sh], files: [writer.sh] } }
steps:
  - { sleep: 5s }
  - { kill: node-of/statefulset/pg, for: 5s }
  - { wait: statefulset/pg, timeout: 1m }
vary: { cluster.manifests.1: [fsync-on.yaml, fsync-off.yaml] }
expect: { lost: 0 }
