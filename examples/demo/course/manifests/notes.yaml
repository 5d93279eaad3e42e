# sauropod: publish
# Two web servers. Only notes keeps its pages on a volume.
# 两个 Web 服务器，只有 notes 把网页保存在卷上。
apiVersion: v1
kind: PersistentVolumeClaim
metadata:
  name: pages
spec:
  accessModes: [ReadWriteOnce]
  resources:
    requests: { storage: 1Gi }
---
apiVersion: apps/v1
kind: Deployment
metadata:
  name: notes
spec:
  replicas: 1
  selector:
    matchLabels:
      app: notes
  template:
    metadata:
      labels:
        app: notes
    spec:
      volumes:
        - name: pages
          persistentVolumeClaim: { claimName: pages }
      containers:
        - name: server
          image: nginx
          ports:
            - containerPort: 80
          volumeMounts:
            - { name: pages, mountPath: /usr/share/nginx/html }
---
apiVersion: apps/v1
kind: Deployment
metadata:
  name: scratch
spec:
  replicas: 1
  selector:
    matchLabels:
      app: scratch
  template:
    metadata:
      labels:
        app: scratch
    spec:
      containers:
        - name: server
          image: nginx
          ports:
            - containerPort: 80
