# sauropod: publish
# Each pod requests a number of CPU cores.
# 每个 Pod 都请求一定数量的 CPU 核。
apiVersion: apps/v1
kind: Deployment
metadata:
  name: large
spec:
  replicas: 2
  selector:
    matchLabels:
      app: large
  template:
    metadata:
      labels:
        app: large
    spec:
      containers:
        - name: server
          image: sauropod.dev/echo:1
          ports:
            - containerPort: 8080
          resources:
            requests: { cpu: "10" }
---
apiVersion: apps/v1
kind: Deployment
metadata:
  name: small
spec:
  replicas: 0
  selector:
    matchLabels:
      app: small
  template:
    metadata:
      labels:
        app: small
    spec:
      containers:
        - name: server
          image: sauropod.dev/echo:1
          ports:
            - containerPort: 8080
          resources:
            requests: { cpu: "3" }
