# The store's leader hangs for 2 s.
apiVersion: sauropod.dev/v1alpha1
kind: Experiment
cluster: { controlPlanes: 3, workers: 1, runtime: hollow, timers: fast }
traffic:
  - { api: 100rps, timeout: 5s }
steps:
  - { pause: leader, for: 2s }
  - { settle: 1.5s }
rounds: 5
seed: 1
expect: { gap: 1m }
