# All control planes lose power at once. Only in virtual time do they also lose what they had not synced.
apiVersion: sauropod.dev/v1alpha1
kind: Experiment
cluster: { workers: 1, runtime: hollow }
traffic:
  - { store: 100rps, timeout: 5s }
steps:
  - { kill: "control-plane-0,control-plane-1,control-plane-2", for: 1s }
repeat: 5
