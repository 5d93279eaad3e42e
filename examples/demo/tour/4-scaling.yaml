apiVersion: sauropod.dev/v1alpha1
kind: Experiment
metadata:
  annotations:
    title: Scaling on load
    text: One pod of thumbs gets more work than its autoscaler allows, so more are started.
    title.zh: 按负载扩容
    text.zh: thumbs 的一个 Pod 负载超过自动扩缩器的目标，于是启动更多 Pod。
cluster: { workers: 3, zones: 3, addons: [metrics], manifests: [../app.yaml, ../thumbs.yaml] }
traffic:
  - { service: web, rate: 20rps }
  - { service: thumbs, rate: 20rps }
steps:
  - { wait: deployment/thumbs, replicas: 3, timeout: 2m }
  - { sleep: 8s }
