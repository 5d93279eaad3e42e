# The store's leader hangs for 2 s.
apiVersion: sauropod.dev/v1alpha1
kind: Experiment
cluster: { workers: 1, runtime: hollow }
traffic:
  - { api: 100rps, timeout: 5s }
steps:
  - { pause: leader, for: 2s }
repeat: 5
