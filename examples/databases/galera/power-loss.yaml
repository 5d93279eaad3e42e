# Does Galera keep its commits when all its nodes lose power at once? See docs/databases.md.
apiVersion: sauropod.dev/v1alpha1
kind: Experiment
cluster: { controlPlanes: 1, workers: 4, timers: upstream, manifests: [galera.yaml, flush-at-commit.yaml] }
traffic:
  - name: writer
    from: worker-4
    pod: { image: "mariadb:10.11", command: [sh, writer.sh], files: [writer.sh] }
steps:
  - { sleep: 5s }
  - { kill: "worker-1,worker-2,worker-3", for: 2s }
  - { wait: statefulset/galera, timeout: 3m }
rounds: 3
vary: { cluster.manifests.1: [flush-at-commit.yaml, flush-each-second.yaml] }
expect: { lost: 0 }
