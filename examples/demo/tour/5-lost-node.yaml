apiVersion: sauropod.dev/v1alpha1
kind: Experiment
metadata:
  annotations:
    title: A node is lost
    text: A node (one machine) loses power. Watch how long the Service still sends requests to its pods, and what becomes of those pods.
    reason: Only missing heartbeats reveal a lost node. Until they do, the Services web and api both send requests to their lost pods.
    title.zh: 节点失效
    text.zh: 一个节点（一台机器）断电。请留意 Service 还会向它的 Pod 发送多久请求，以及这些 Pod 的去向。
    reason.zh: 只有心跳中断才能暴露节点失效。在此之前，web 和 api 两个 Service 都仍会把一部分请求发给失效的 Pod。
cluster: { workers: 3, zones: 3, manifests: [../app.yaml] }
traffic:
  - { service: web, rate: 20rps }
steps:
  - { kill: node-of/deployment/web }
  - { wait: deployment/web, timeout: 10m }
