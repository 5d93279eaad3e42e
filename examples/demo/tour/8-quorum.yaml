apiVersion: sauropod.dev/v1alpha1
kind: Experiment
metadata:
  annotations:
    title: Two stores of three, then one
    text: Two members are a majority, and the API works. With one it stops, but running pods keep serving.
    title.zh: 三个存储剩两个，再剩一个
    text.zh: 两个成员仍是多数，API 正常；只剩一个时 API 停止，但运行中的 Pod 继续服务。
cluster: { workers: 3, zones: 3, manifests: [../app.yaml] }
traffic:
  - { service: web, rate: 20rps }
  - { api: 10rps, timeout: 2s }
steps:
  - { kill: store-0, for: 8s }
  - { kill: "store-0,store-1", for: 12s }
  - { sleep: 8s }
