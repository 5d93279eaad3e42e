# An autoscaler that follows a load which is only said: up and down every minute, and no processor is busy.
# sauropod up --hollow-nodes 3 --addons metrics
# kubectl apply -f examples/simulated-load.yaml && kubectl get hpa --watch
apiVersion: apps/v1
kind: Deployment
metadata:
  name: tide
spec:
  selector:
    matchLabels: { app: tide }
  template:
    metadata:
      labels: { app: tide }
      annotations:
        sauropod.dev/shared-usage-cpu: 4 for 1m, 1 for 1m
        sauropod.dev/usage-memory: 200Mi
    spec:
      nodeSelector: { sauropod.dev/hollow: "true" }
      containers:
        - name: tide
          image: sauropod.dev/pause:1
---
apiVersion: autoscaling/v2
kind: HorizontalPodAutoscaler
metadata:
  name: tide
spec:
  scaleTargetRef: { apiVersion: apps/v1, kind: Deployment, name: tide }
  maxReplicas: 20
  metrics:
    - type: Resource
      resource:
        name: cpu
        target: { type: AverageValue, averageValue: 500m }
  behavior:
    scaleDown: { stabilizationWindowSeconds: 0 }
