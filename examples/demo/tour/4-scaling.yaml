apiVersion: sauropod.dev/v1alpha1
kind: Experiment
metadata:
  annotations:
    title: Scaling on load
    text: A new application, thumbs, gets more work than one pod should have. Watch its load and its number of pods.
    reason: The autoscaler adds pods until each has no more than the target load, or until it reaches its maximum.
    title.zh: 按负载扩容
    text.zh: 新应用 thumbs 的负载超过一个 Pod 应承担的量。请留意它的负载和 Pod 数量。
    reason.zh: 自动扩缩器会不断增加 Pod，直到每个 Pod 的负载不超过目标，或达到数量上限。
cluster: { workers: 3, zones: 3, addons: [metrics], manifests: [../app.yaml, ../thumbs.yaml] }
traffic:
  - { service: web, rate: 20rps }
  - { service: thumbs, rate: 20rps }
steps:
  - { wait: deployment/thumbs, replicas: 3, timeout: 2m }
  - { sleep: 8s }
