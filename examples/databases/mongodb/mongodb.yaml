# One MongoDB server with its default settings.
# Anyone in the cluster may connect without a password, which suits only an experiment.
apiVersion: v1
kind: Service
metadata: { name: mongo }
spec:
  selector: { app: mongo }
  ports: [{ port: 27017 }]
---
apiVersion: apps/v1
kind: StatefulSet
metadata: { name: mongo }
spec:
  selector:
    matchLabels: { app: mongo }
  template:
    metadata:
      labels: { app: mongo }
    spec:
      securityContext: { runAsUser: 65534, runAsGroup: 65534, fsGroup: 65534 }
      containers:
        - name: mongo
          image: mongo:8
          command: [mongod, --dbpath, /data, --bind_ip_all, --quiet]
          readinessProbe:
            tcpSocket: { port: 27017 }
            periodSeconds: 1
            timeoutSeconds: 5
          volumeMounts: [{ name: data, mountPath: /data }]
  volumeClaimTemplates:
    - metadata: { name: data }
      spec: { storageClassName: crash-test, accessModes: [ReadWriteOnce], resources: { requests: { storage: 1Gi } } }
