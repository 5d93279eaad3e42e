apiVersion: sauropod.dev/v1alpha1
kind: Experiment
metadata:
  annotations:
    title: A zone is lost
    text: It takes a third of the control plane with it. The other two zones carry on.
    title.zh: 可用区失效
    text.zh: 三分之一的控制平面随之失效，其余两个可用区继续工作。
cluster: { workers: 3, zones: 3, manifests: [../app.yaml] }
traffic:
  - { service: web, rate: 20rps }
steps:
  - { kill: zone-of/deployment/web, for: 30s }
  - { wait: deployment/web }
