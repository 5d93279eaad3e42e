# Does etcd return stale values while random faults strike its members? See docs/databases.md.
apiVersion: sauropod.dev/v1alpha1
kind: Experiment
cluster: { controlPlanes: 1, workers: 3, zones: 3, timers: upstream, manifests: [etcd.yaml] }
traffic:
  - name: a
    check: registers
    pod: {
      image: "python:3.13-slim",
      command: [python3, registers.py],
      files: [registers.py],
      env: { SERIALIZABLE: "false" },
    }
  - name: b
    check: registers
    pod: {
      image: "python:3.13-slim",
      command: [python3, registers.py],
      files: [registers.py],
      env: { SERIALIZABLE: "false" },
    }
steps:
  - { nemesis: 2m, on: statefulset/etcd, faults: [kill, pause, partition] }
vary: { traffic.0.pod.env.SERIALIZABLE: ["false", "true"] }
expect: { linearizable: true }
