apiVersion: v1
kind: Pod
metadata: { name: db, labels: { app: db } }
spec: { nodeName: worker-2, containers: [{ name: main, image: "db:1" }] }
---
apiVersion: v1
kind: Service
metadata: { name: db }
spec: { selector: { app: db }, ports: [{ port: 5432 }] }
