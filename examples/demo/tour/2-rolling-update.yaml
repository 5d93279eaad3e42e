apiVersion: sauropod.dev/v1alpha1
kind: Experiment
metadata:
  annotations:
    title: A rolling update
    text: The pods are replaced by a new version. Watch the order in which new ones start and old ones end, and whether requests fail.
    reason: An old pod ends only after a new one is ready, so the Service always has enough pods.
    title.zh: 滚动更新
    text.zh: Pod 被替换为新版本。请留意新 Pod 启动与旧 Pod 结束的顺序，以及请求是否失败。
    reason.zh: 只有新 Pod 就绪之后，旧 Pod 才会结束，所以 Service 始终有足够的 Pod。
cluster: { workers: 3, zones: 3, manifests: [../app.yaml] }
traffic:
  - { service: web, rate: 20rps }
steps:
  - { restart: deployment/web }
  - { wait: deployment/web }
