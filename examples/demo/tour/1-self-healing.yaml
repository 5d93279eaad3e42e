apiVersion: sauropod.dev/v1alpha1
kind: Experiment
metadata:
  annotations:
    title: Self-healing
    text: A pod is deleted. Watch the count of ready pods, and see which controller acts.
    title.zh: 自愈
    text.zh: 删除一个 Pod。请留意就绪 Pod 的数量，以及哪个控制器做出反应。
cluster: { workers: 3, zones: 3, manifests: [../app.yaml] }
traffic:
  - { service: web, rate: 20rps }
steps:
  - { delete: pod-of/deployment/web }
  - { wait: deployment/web }
