# The store's leader is cut off from the other members for 2 s. Clients reach both sides.
apiVersion: sauropod.dev/v1alpha1
kind: Experiment
cluster: { workers: 1, runtime: hollow }
traffic:
  - { api: 100rps, timeout: 5s }
steps:
  - { partition: [leader, store], for: 2s }
repeat: 5
