apiVersion: sauropod.dev/v1alpha1
kind: Experiment
metadata:
  annotations:
    title: A bad update is rolled back
    text: A version with a broken readiness probe is rolled out, and then undone. Watch whether the Service sends it requests.
    reason: A pod that fails its readiness probe gets no requests, and no old pod ends for it.
    title.zh: 回滚错误的更新
    text.zh: 先发布一个就绪探针有误的版本，再将其回滚。请留意 Service 是否向它发送请求。
    reason.zh: 就绪探针失败的 Pod 不会收到请求，旧 Pod 也不会因它而结束。
cluster: { workers: 3, zones: 3, manifests: [../app.yaml] }
traffic:
  - { service: web, rate: 20rps }
steps:
  - { apply: ../web-broken.yaml }
  - { sleep: 12s }
  - { rollback: deployment/web }
  - { wait: deployment/web }
