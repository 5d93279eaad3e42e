apiVersion: sauropod.dev/v1alpha1
kind: Experiment
metadata:
  annotations:
    title: Self-healing
    text: A pod is deleted. Watch the count of ready pods, and see which controller acts.
    reason: The ReplicaSet controller counts its pods, and creates one when one is missing. Meanwhile the Service uses the others.
    title.zh: 自愈
    text.zh: 删除一个 Pod。请留意就绪 Pod 的数量，以及哪个控制器做出反应。
    reason.zh: ReplicaSet 控制器会清点 Pod，少一个就新建一个。在此期间，Service 使用其余的 Pod。
cluster: { workers: 3, zones: 3, manifests: [../app.yaml] }
traffic:
  - { service: web, rate: 20rps }
steps:
  - { delete: pod-of/deployment/web }
  - { wait: deployment/web }
