# Two more Services for the pods of examples/hello.yaml.
apiVersion: v1
kind: Service
metadata: { name: headless }
spec: { clusterIP: None, selector: { app: hello }, ports: [{ port: 8080 }] }
---
apiVersion: v1
kind: Service
metadata: { name: sticky }
spec: { sessionAffinity: ClientIP, internalTrafficPolicy: Local, selector: { app: hello }, ports: [{ port: 8080 }] }
