# A node loses power, with Kubernetes's own timers. Does a toleration or a faster probe shorten the outage?
apiVersion: sauropod.dev/v1alpha1
kind: Experiment
cluster: { controlPlanes: 1, workers: 3, timers: upstream }
traffic:
  - { service: hello }
steps:
  - { kill: node-of/deployment/hello }
  - { wait: deployment/hello }
vary:
  cluster.manifests: [../hello.yaml, hello-impatient.yaml]
