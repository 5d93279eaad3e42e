apiVersion: sauropod.dev/v1alpha1
kind: Experiment
metadata:
  annotations:
    title: A rolling update
    text: Each new pod must be ready before an old one ends, so no request fails.
    title.zh: 滚动更新
    text.zh: 新 Pod 就绪后才结束旧 Pod，因此没有请求失败。
cluster: { workers: 3, zones: 3, manifests: [../app.yaml] }
traffic:
  - { service: web, rate: 20rps }
steps:
  - { restart: deployment/web }
  - { wait: deployment/web }
