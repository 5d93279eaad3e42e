# A node loses power. How much better do three replicas do than one? Only the three must meet the limits.
apiVersion: sauropod.dev/v1alpha1
kind: Experiment
cluster: { controlPlanes: 1, workers: 3, timers: upstream, manifests: [hello-single.yaml] }
traffic:
  - { service: hello }
steps:
  - { scale: deployment/hello, replicas: 1 }
  - { wait: deployment/hello }
  - { kill: node-of/deployment/hello }
  - { wait: deployment/hello }
vary:
  - { steps.0.replicas: 1 }
  - { steps.0.replicas: 3, expect: { failed: 10%, gap: 5s } }
repeat: 3
