# A control plane loses power for 13 s, and closes no connection.
apiVersion: sauropod.dev/v1alpha1
kind: Experiment
cluster: { workers: 1, runtime: hollow, timers: network }
traffic:
  - { api: 100rps, timeout: 5s }
steps:
  - { kill: control-plane-0, for: 13s }
repeat: 5
