# Does PostgreSQL with Patroni lose writes when its primary is cut off together with a client? See docs/databases.md.
apiVersion: sauropod.dev/v1alpha1
kind: Experiment
cluster: { controlPlanes: 1, workers: 3, timers: upstream, manifests: [patroni.yaml, asynchronous.yaml] }
traffic:
  - name: near
    pod: &writer { image: "ghcr.io/zalando/spilo-17:4.0-p2", command: [python3, writer.py], files: [writer.py] }
    from: node-of/service/pg
  - { name: far, pod: *writer }
steps:
  - { partition: node-of/service/pg, for: 35s }
vary: { cluster.manifests.1: [asynchronous.yaml, synchronous.yaml] }
expect: { lost: 0 }
