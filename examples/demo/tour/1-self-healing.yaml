apiVersion: sauropod.dev/v1alpha1
kind: Experiment
metadata:
  annotations:
    title: Self-healing
    text: A pod is deleted. Its Deployment counts one too few, and starts another.
    title.zh: 自愈
    text.zh: 删除一个 Pod。Deployment 发现少了一个，便再启动一个。
cluster: { workers: 3, zones: 3, manifests: [../app.yaml] }
traffic:
  - { service: web, rate: 20rps }
steps:
  - { delete: pod-of/deployment/web }
  - { wait: deployment/web }
