apiVersion: sauropod.dev/v1alpha1
kind: Experiment
metadata:
  annotations:
    title: The store loses its leader
    text: The leader of the store (etcd), which holds the cluster's state, is killed. Watch the term and the votes of the other members.
    reason: Two of three members are a majority, which can elect a leader. Requests to web never pass through the store.
    title.zh: etcd 失去领导者
    text.zh: 保存集群状态的 etcd 失去领导者。请留意其余成员的任期和投票。
    reason.zh: 三个成员中的两个构成多数，可以选出领导者。发往 web 的请求从不经过 etcd。
cluster: { workers: 3, zones: 3, manifests: [../app.yaml] }
traffic:
  - { service: web, rate: 20rps }
  - { api: 10rps, timeout: 2s }
steps:
  - { sleep: 3s }
  - { kill: leader, for: 10s }
  - { sleep: 3s }
