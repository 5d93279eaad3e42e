# sauropod: publish
# This application has a mistake. Correct it here, and press Apply.
# 这个应用有一处错误。请在这里改正，然后点击“应用”。
apiVersion: apps/v1
kind: Deployment
metadata:
  name: blog
spec:
  replicas: 2
  selector:
    matchLabels:
      app: blog
  template:
    metadata:
      labels:
        app: blog
    spec:
      containers:
        - name: server
          image: sauropod.dev/echo:1
          ports:
            - containerPort: 8080
          env:
            - name: GREETING
              value: The blog is online
          readinessProbe:
            httpGet: { path: /healthz, port: 9090 }
            periodSeconds: 1
---
apiVersion: v1
kind: Service
metadata:
  name: blog
spec:
  selector:
    app: blog
  ports:
    - port: 80
      targetPort: 8080
