# The machine of the store's leader loses power for 13 s, and closes no connection.
apiVersion: sauropod.dev/v1alpha1
kind: Experiment
cluster: { controlPlanes: 3, workers: 1, runtime: hollow, timers: network }
traffic:
  - { api: 100rps, timeout: 5s }
steps:
  - { kill: machine-of/leader, for: 13s }
  - { settle: 1.5s }
rounds: 5
seed: 1
expect: { gap: 1m }
