apiVersion: sauropod.dev/v1alpha1
kind: Experiment
metadata:
  annotations:
    title: A bad update is rolled back
    text: The new version never becomes ready, so it gets no requests, and the old pods stay.
    title.zh: 回滚错误的更新
    text.zh: 新版本始终未就绪，因此收不到请求，旧 Pod 继续运行。
cluster: { workers: 3, zones: 3, manifests: [../app.yaml] }
traffic:
  - { service: web, rate: 20rps }
steps:
  - { apply: ../web-broken.yaml }
  - { sleep: 12s }
  - { rollback: deployment/web }
  - { wait: deployment/web }
