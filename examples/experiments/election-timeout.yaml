# The store's leader hangs. How does the gap between two writes depend on the election timeout?
apiVersion: sauropod.dev/v1alpha1
kind: Experiment
cluster: { workers: 1, runtime: hollow, timers: upstream }
traffic:
  - { store: 20rps, timeout: 5s }
steps:
  - { pause: leader, for: 6s }
vary:
  cluster.timers.storeElection: [500ms, 2s]
repeat: 3
