# All members of the store lose power at once, and with it what they had not synced.
apiVersion: sauropod.dev/v1alpha1
kind: Experiment
cluster: { controlPlanes: 3, workers: 1, runtime: hollow, timers: fast }
traffic:
  - { store: 100rps, timeout: 5s }
steps:
  - { kill: [control-plane-0, control-plane-1, control-plane-2], for: 1s }
  - { settle: 1.5s }
rounds: 5
seed: 1
expect: { gap: 1m }
