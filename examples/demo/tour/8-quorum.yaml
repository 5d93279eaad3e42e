apiVersion: sauropod.dev/v1alpha1
kind: Experiment
metadata:
  annotations:
    title: Two stores of three, then one
    text: The Kubernetes API saves each write on a majority of the three members of the store (etcd). One is stopped, and then two. Compare the requests to the API with those to the application.
    reason: One member is no majority, so it can save no write. Pods that already run do not need the API to answer requests.
    title.zh: 三个 etcd 成员剩两个，再剩一个
    text.zh: Kubernetes API 的每次写入都要保存到 etcd 三个成员中的多数。先停止一个，再停止两个。请比较发往 Kubernetes API 与发往应用的请求。
    reason.zh: 一个成员不构成多数，无法保存任何写入。已在运行的 Pod 不需要 API 也能响应请求。
cluster: { workers: 3, zones: 3, manifests: [../app.yaml] }
traffic:
  - { service: web, rate: 20rps }
  - { api: 10rps, timeout: 2s }
steps:
  - { kill: store-0, for: 8s }
  - { kill: "store-0,store-1", for: 12s }
  - { sleep: 8s }
