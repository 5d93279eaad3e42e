# sauropod: publish
# Both pods must run in zone-a.
# 两个 Pod 都必须运行在 zone-a。
apiVersion: apps/v1
kind: Deployment
metadata:
  name: billing
spec:
  replicas: 2
  selector:
    matchLabels:
      app: billing
  template:
    metadata:
      labels:
        app: billing
    spec:
      nodeSelector: { topology.kubernetes.io/zone: zone-a }
      containers:
        - name: server
          image: sauropod.dev/echo:1
          ports:
            - containerPort: 8080
          readinessProbe:
            httpGet: { path: /healthz, port: 8080 }
            periodSeconds: 1
            initialDelaySeconds: 2
---
apiVersion: v1
kind: Service
metadata:
  name: billing
spec:
  selector:
    app: billing
  ports:
    - port: 80
      targetPort: 8080
