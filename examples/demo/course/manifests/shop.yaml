# sauropod: publish
# This application has a mistake. Correct it here, and press Apply.
# 这个应用有一处错误。请在这里改正，然后点击“应用”。
apiVersion: apps/v1
kind: Deployment
metadata:
  name: shop
spec:
  replicas: 2
  selector:
    matchLabels:
      app: shop
  template:
    metadata:
      labels:
        app: shop
    spec:
      containers:
        - name: server
          image: sauropod.dev/echo:1
          ports:
            - containerPort: 8080
          env:
            - name: GREETING
              value: The shop is open
          readinessProbe:
            httpGet: { path: /healthz, port: 8080 }
            periodSeconds: 1
            initialDelaySeconds: 2
---
apiVersion: v1
kind: Service
metadata:
  name: shop
spec:
  selector:
    app: shop
  ports:
    - port: 80
      targetPort: 8000
