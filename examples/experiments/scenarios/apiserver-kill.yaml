# One apiserver is killed.
apiVersion: sauropod.dev/v1alpha1
kind: Experiment
cluster: { workers: 1, runtime: hollow }
traffic:
  - { api: 100rps, timeout: 5s }
steps:
  - { kill: apiserver }
repeat: 5
