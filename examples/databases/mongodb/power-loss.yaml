# Does MongoDB keep its writes through losses of power, with j:true and with j:false? See docs/databases.md.
apiVersion: sauropod.dev/v1alpha1
kind: Experiment
cluster: { controlPlanes: 1, workers: 2, timers: upstream, manifests: [mongodb.yaml, j-true.yaml] }
traffic:
  - name: writer
    pod:
      image: python:3.13
      command: [sh, writer.sh]
      files: [writer.sh, writer.py]
      envFrom: [{ configMapRef: { name: writer } }]
steps:
  - { sleep: 5s }
  - { kill: node-of/statefulset/mongo, for: 2s }
  - { wait: statefulset/mongo, timeout: 2m }
rounds: 3
vary: { cluster.manifests.1: [j-true.yaml, j-false.yaml] }
expect: { lost: 0 }
