apiVersion: sauropod.dev/v1alpha1
kind: Experiment
cluster: { workers: 3, zones: 3, manifests: [../hello.yaml] }
traffic:
  - { service: hello, rate: 50rps }
steps:
  - { kill: zone=zone-b }
  - { wait: deployment/hello }
expect: { outage: 20s }
