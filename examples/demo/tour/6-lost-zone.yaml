apiVersion: sauropod.dev/v1alpha1
kind: Experiment
metadata:
  annotations:
    title: A zone is lost
    text: A zone (one data centre) loses power, with a third of the control plane. Watch whether the rest of it can still replace the pods.
    reason: The pods and the control plane are spread over the zones, so the two that remain can serve requests and replace pods.
    title.zh: 可用区失效
    text.zh: 一个可用区（一个数据中心）连同三分之一的控制平面断电。请留意其余的控制平面能否重建 Pod。
    reason.zh: Pod 和控制平面分散在各可用区，所以剩下的两个可用区仍能处理请求并重建 Pod。
cluster: { workers: 3, zones: 3, manifests: [../app.yaml] }
traffic:
  - { service: web, rate: 20rps }
steps:
  - { kill: zone-of/deployment/web }
  - { wait: deployment/web, timeout: 10m }
