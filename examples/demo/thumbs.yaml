# A service whose every request costs 10 ms of CPU, and its autoscaler. The annotation is the load of simulated pods.
apiVersion: v1
kind: Service
metadata: { name: thumbs }
spec: { selector: { app: thumbs }, ports: [{ name: http, port: 8080 }] }
---
apiVersion: apps/v1
kind: Deployment
metadata: { name: thumbs }
spec:
  selector: { matchLabels: { app: thumbs } }
  template:
    metadata:
      labels: { app: thumbs }
      annotations: { sauropod.dev/shared-usage-cpu: 200m }
    spec:
      containers:
        - name: server
          image: sauropod.dev/echo:1
          env: [{ name: WORK_MS, value: "10" }]
          ports: [{ name: http, containerPort: 8080 }]
          readinessProbe: { httpGet: { path: /healthz, port: http }, periodSeconds: 1, timeoutSeconds: 3 }
---
apiVersion: autoscaling/v2
kind: HorizontalPodAutoscaler
metadata: { name: thumbs }
spec:
  scaleTargetRef: { apiVersion: apps/v1, kind: Deployment, name: thumbs }
  maxReplicas: 3
  metrics:
    - type: Resource
      resource: { name: cpu, target: { type: AverageValue, averageValue: 25m } }
