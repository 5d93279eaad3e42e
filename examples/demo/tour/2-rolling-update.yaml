apiVersion: sauropod.dev/v1alpha1
kind: Experiment
metadata:
  annotations:
    title: A rolling update
    text: The pods are replaced by a new version. Watch the order in which new ones start and old ones end, and whether requests fail.
    title.zh: 滚动更新
    text.zh: Pod 被替换为新版本。请留意新 Pod 启动与旧 Pod 结束的顺序，以及请求是否失败。
cluster: { workers: 3, zones: 3, manifests: [../app.yaml] }
traffic:
  - { service: web, rate: 20rps }
steps:
  - { restart: deployment/web }
  - { wait: deployment/web }
