# sauropod: publish
# The pods get their environment variables from a ConfigMap and a Secret.
# Pod 的环境变量来自一个 ConfigMap 和一个 Secret。
apiVersion: v1
kind: ConfigMap
metadata:
  name: settings
data:
  GREETING: Hello
---
apiVersion: v1
kind: Secret
metadata:
  name: login
stringData:
  PASSWORD: example-only
---
apiVersion: apps/v1
kind: Deployment
metadata:
  name: greeter
spec:
  replicas: 2
  selector:
    matchLabels:
      app: greeter
  template:
    metadata:
      labels:
        app: greeter
    spec:
      containers:
        - name: server
          image: sauropod.dev/echo:1
          ports:
            - containerPort: 8080
          envFrom:
            - configMapRef: { name: settings }
            - secretRef: { name: login }
          readinessProbe:
            httpGet: { path: /healthz, port: 8080 }
            periodSeconds: 1
            initialDelaySeconds: 2
