# For the hub of a federation (docs/federation-tutorial.md): six copies of a web server, divided among the members, and one
# address for all of them.
apiVersion: apps/v1
kind: Deployment
metadata:
  name: hello
  labels: { app: hello }
spec:
  replicas: 6
  selector:
    matchLabels: { app: hello }
  template:
    metadata:
      labels: { app: hello }
    spec:
      containers:
        - name: hello
          # Built in: runs on every machine, without an image registry. It answers with the name of its pod.
          image: sauropod.dev/echo:1
          ports:
            - { name: http, containerPort: 8080 }
          readinessProbe:
            httpGet: { path: /healthz, port: http }
            periodSeconds: 1
---
apiVersion: v1
kind: Service
metadata:
  name: hello
spec:
  # On the hub, this gives the address that leads to the ready pods of all members.
  type: LoadBalancer
  selector: { app: hello }
  ports:
    - { name: http, port: 8080, targetPort: http }
---
apiVersion: policy.karmada.io/v1alpha1
kind: PropagationPolicy
metadata:
  name: hello
spec:
  resourceSelectors:
    - { apiVersion: apps/v1, kind: Deployment, name: hello }
    - { apiVersion: v1, kind: Service, name: hello }
  placement:
    replicaScheduling:
      replicaSchedulingType: Divided
      replicaDivisionPreference: Weighted
  failover:
    cluster:
      # Short, so that the tutorial need not wait.
      failbackAfterSeconds: 5
