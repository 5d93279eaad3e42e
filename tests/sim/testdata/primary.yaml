# A Service without a selector, whose Endpoints name one pod, as Patroni's do.
apiVersion: v1
kind: Pod
metadata: { name: primary }
spec: { nodeName: worker-2, containers: [{ name: main, image: "db:1" }] }
---
apiVersion: v1
kind: Service
metadata: { name: db }
spec: { ports: [{ port: 5432 }] }
---
apiVersion: v1
kind: Endpoints
metadata: { name: db }
subsets:
  - addresses: [{ ip: 100.64.2.2, targetRef: { kind: Pod, namespace: default, name: primary } }]
    ports: [{ port: 5432 }]
---
# This pod stands in for the cluster's DNS.
apiVersion: v1
kind: Pod
metadata: { name: dns, namespace: kube-system, labels: { k8s-app: kube-dns } }
spec: { nodeName: worker-2, containers: [{ name: main, image: "dns:1" }] }
