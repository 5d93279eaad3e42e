# Does SQLite keep its commits through losses of power, with a journal and without? See docs/databases.md.
apiVersion: sauropod.dev/v1alpha1
kind: Experiment
cluster: { controlPlanes: 1, workers: 2, timers: upstream, manifests: [sqlite.yaml, wal-full.yaml] }
traffic:
  - name: writer
    pod: { image: "python:3.13", command: [python3, -u, writer.py], files: [writer.py] }
steps:
  - { sleep: 5s }
  - { kill: node-of/statefulset/sqlite, for: 2s }
  - { wait: statefulset/sqlite, timeout: 1m }
rounds: 3
vary: { cluster.manifests.1: [wal-full.yaml, no-journal.yaml] }
expect: { lost: 0 }
