apiVersion: sauropod.dev/v1alpha1
kind: Experiment
metadata:
  annotations:
    title: A zone is lost
    text: A zone (one data centre) loses power, with a third of the control plane. Watch the requests, the pods and the store.
    title.zh: 可用区失效
    text.zh: 一个可用区（一个数据中心）连同三分之一的控制平面断电。请留意请求、Pod 和存储。
cluster: { workers: 3, zones: 3, manifests: [../app.yaml] }
traffic:
  - { service: web, rate: 20rps }
steps:
  - { kill: zone-of/deployment/web }
  - { wait: deployment/web, timeout: 10m }
