# Two control planes lose power for 20 s. Three members of the store lose their quorum, and five keep it.
apiVersion: sauropod.dev/v1alpha1
kind: Experiment
cluster: { workers: 1, runtime: hollow, timers: network }
traffic:
  - { store: 20rps }
steps:
  - { kill: "control-plane-0,control-plane-1", for: 20s }
vary:
  cluster.controlPlanes: [3, 5]
