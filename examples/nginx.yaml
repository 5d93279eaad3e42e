# nginx from Docker Hub, three times, with a page of your own. Needs isolated containers: sauropod up --runtime container
# kubectl apply -f examples/nginx.yaml && kubectl port-forward svc/page 8080:80
apiVersion: v1
kind: ConfigMap
metadata:
  name: page
data:
  index.html: |
    <!doctype html>
    <title>Sauropod</title>
    <h1>It works, with nothing installed.</h1>
---
apiVersion: apps/v1
kind: Deployment
metadata:
  name: page
spec:
  replicas: 3
  selector:
    matchLabels: { app: page }
  template:
    metadata:
      labels: { app: page }
    spec:
      containers:
        - name: nginx
          image: nginx:1.27
          ports:
            - { name: http, containerPort: 80 }
          volumeMounts:
            - { name: page, mountPath: /usr/share/nginx/html }
          readinessProbe:
            httpGet: { path: /, port: http }
            periodSeconds: 1
          resources:
            requests: { cpu: 50m, memory: 16Mi }
            limits: { memory: 64Mi }
      volumes:
        - name: page
          configMap: { name: page }
---
apiVersion: v1
kind: Service
metadata:
  name: page
spec:
  selector: { app: page }
  ports:
    - { port: 80, targetPort: http }
