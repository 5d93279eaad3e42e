apiVersion: sauropod.dev/v1alpha1
kind: Experiment
metadata:
  annotations:
    title: The store loses its leader
    text: The other two members elect a new one. The application does not notice.
    title.zh: 存储失去领导者
    text.zh: 其余两个成员选出新的领导者，应用毫无察觉。
cluster: { workers: 3, zones: 3, manifests: [../app.yaml] }
traffic:
  - { service: web, rate: 20rps }
  - { api: 10rps, timeout: 2s }
steps:
  - { sleep: 3s }
  - { kill: leader, for: 10s }
  - { sleep: 3s }
