# One of three zones loses power, with its worker and its control plane.
apiVersion: sauropod.dev/v1alpha1
kind: Experiment
cluster: { workers: 3, zones: 3, timers: network, manifests: [../hello.yaml] }
traffic:
  - { service: hello, rate: 50rps }
steps:
  - { kill: zone=zone-b }
expect: { outage: 30s, gap: 2s }
