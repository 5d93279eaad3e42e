# The leading scheduler is killed.
apiVersion: sauropod.dev/v1alpha1
kind: Experiment
cluster: { controlPlanes: 3, workers: 1, runtime: hollow, timers: fast }
traffic:
  - { api: 100rps, timeout: 5s, probe: bind }
steps:
  - { kill: scheduler, leader: true }
  - { settle: 1.5s }
rounds: 5
seed: 1
expect: { gap: 1m }
