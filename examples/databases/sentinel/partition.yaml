# Does Redis with Sentinel lose writes when its primary is cut off together with a client? See docs/databases.md.
apiVersion: sauropod.dev/v1alpha1
kind: Experiment
cluster: { controlPlanes: 1, workers: 3, timers: upstream, manifests: [redis.yaml, default.yaml] }
targets:
  # Only the Sentinels know which pod is the primary.
  primary: { exec: statefulset/redis, command: [redis-cli, -p, "26379", sentinel, get-master-addr-by-name, main] }
traffic:
  - {
      name: near,
      pod: { image: "redis:7.4", command: [sh, writer.sh], files: [writer.sh] },
      from: node-of/found/primary,
    }
  - { name: far, pod: { image: "redis:7.4", command: [sh, writer.sh], files: [writer.sh] } }
steps:
  - { partition: node-of/found/primary, for: 30s }
vary: { cluster.manifests.1: [default.yaml, min-replicas.yaml] }
expect: { lost: 0 }
