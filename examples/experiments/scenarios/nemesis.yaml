# Random faults hit the members of the store.
apiVersion: sauropod.dev/v1alpha1
kind: Experiment
cluster: { controlPlanes: 3, workers: 1, runtime: hollow, timers: fast }
traffic:
  - { store: 100rps, timeout: 5s, window: 10s }
steps:
  - { nemesis: 60s }
  - { settle: 1.5s }
seed: 1
expect: { gap: 1m }
