# One apiserver of three hangs. Does a less patient balancer shorten the outage?
apiVersion: sauropod.dev/v1alpha1
kind: Experiment
cluster: { controlPlanes: 3, workers: 3, runtime: hollow }
traffic:
  - { controlPlane: true }
steps:
  - { pause: apiserver-1, for: 6s }
  - { settle: 1s }
vary:
  cluster.timers.balancerHealthTimeout: [1s, 300ms]
