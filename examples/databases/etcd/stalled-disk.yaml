# Does etcd carry on when the disk of one member stalls? See docs/databases.md.
apiVersion: sauropod.dev/v1alpha1
kind: Experiment
cluster: { controlPlanes: 1, workers: 3, zones: 3, timers: upstream, manifests: [crash-test-claim.yaml, etcd.yaml] }
traffic:
  - name: writer
    pod: { image: "python:3.13-slim", command: [python3, writer.py], files: [writer.py] }
    database: statefulset/etcd
steps:
  - { slow-disk: pod/etcd-0, stall: true, for: 30s }
expect: { lost: 0, gap: 15s }
