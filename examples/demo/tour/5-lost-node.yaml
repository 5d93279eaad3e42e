apiVersion: sauropod.dev/v1alpha1
kind: Experiment
metadata:
  annotations:
    title: A node is lost
    text: Its pods get their share of the requests until it is NotReady. Then they are replaced elsewhere.
    title.zh: 节点失效
    text.zh: 在节点变为 NotReady 之前，它的 Pod 仍会分到请求；之后它们在别处重建。
cluster: { workers: 3, zones: 3, manifests: [../app.yaml] }
traffic:
  - { service: web, rate: 20rps }
steps:
  - { kill: node-of/deployment/web, for: 20s }
  - { wait: deployment/web }
