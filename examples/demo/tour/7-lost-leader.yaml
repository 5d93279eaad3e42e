apiVersion: sauropod.dev/v1alpha1
kind: Experiment
metadata:
  annotations:
    title: The store loses its leader
    text: The leader of the store, which holds the cluster's state, is killed. Watch the term and the votes of the other members.
    title.zh: 存储失去领导者
    text.zh: 保存集群状态的存储失去领导者。请留意其余成员的任期和投票。
cluster: { workers: 3, zones: 3, manifests: [../app.yaml] }
traffic:
  - { service: web, rate: 20rps }
  - { api: 10rps, timeout: 2s }
steps:
  - { sleep: 3s }
  - { kill: leader, for: 10s }
  - { sleep: 3s }
