# What do a lost zone and distant zones cost a client of etcd? See docs/databases.md.
apiVersion: sauropod.dev/v1alpha1
kind: Experiment
cluster: { controlPlanes: 3, workers: 3, zones: 3, timers: upstream, manifests: [etcd.yaml] }
traffic:
  - {
      name: writer,
      pod: { image: "python:3.13-slim", command: [python3, writer.py], files: [writer.py] },
      from: zone=zone-a,
      database: statefulset/etcd,
    }
steps:
  - { kill: zone=zone-b, for: 30s }
vary:
  steps.0:
    - { kill: zone=zone-b, for: 30s }
    - { delay: [zone=zone-a, zone=zone-b, zone=zone-c], by: 75ms, for: 30s }
expect: { lost: 0, gap: 15s }
