# Experiments on a small application, which together take every kind of step, target and traffic of virtual time.
commands:
  changes: [chaos, run, changes.yaml, --virtual]
  nodes: [chaos, run, nodes.yaml, --virtual]
  network: [chaos, run, network.yaml, --virtual]
  nemesis: [chaos, run, nemesis.yaml, --virtual]
  failures: [chaos, run, failures.yaml, --virtual]
files:
  app.yaml:
    - apiVersion: apps/v1
      kind: Deployment
      metadata: { name: web }
      spec:
        replicas: 2
        selector: { matchLabels: { app: web } }
        template:
          metadata: { labels: { app: web } }
          spec:
            terminationGracePeriodSeconds: 3
            containers:
              - &server
                name: server
                image: sauropod.dev/echo:1
                ports: [{ name: http, containerPort: 8080 }]
                readinessProbe: { httpGet: { path: /healthz, port: http }, periodSeconds: 2 }
    - apiVersion: v1
      kind: Service
      metadata: { name: web }
      spec: { selector: { app: web }, ports: [{ name: http, port: 8080 }] }
    - apiVersion: apps/v1
      kind: StatefulSet
      metadata: { name: db }
      spec:
        replicas: 2
        serviceName: db
        selector: { matchLabels: { app: db } }
        template: { metadata: { labels: { app: db } }, spec: { terminationGracePeriodSeconds: 3, containers: [*server] } }
    - apiVersion: v1
      kind: Service
      metadata: { name: db }
      spec: { clusterIP: None, selector: { app: db }, ports: [{ name: http, port: 8080 }] }
  ingress.yaml:
    - apiVersion: networking.k8s.io/v1
      kind: Ingress
      metadata: { name: shop }
      spec:
        rules:
          - host: shop.example.com
            http:
              paths:
                - { path: /, pathType: Prefix, backend: { service: { name: web, port: { name: http } } } }
                - { path: /data, pathType: Prefix, backend: { service: { name: db, port: { number: 8080 } } } }
                - { path: /data/list, pathType: Exact, backend: { service: { name: web, port: { number: 8080 } } } }
  job.yaml:
    - apiVersion: batch/v1
      kind: Job
      metadata: { name: check }
      spec:
        backoffLimit: 0
        template: { spec: { restartPolicy: Never, containers: [{ name: check, image: busybox }] } }
  changes.yaml:
    - apiVersion: sauropod.dev/v1alpha1
      kind: Experiment
      cluster: { workers: 2, manifests: [app.yaml, ingress.yaml] }
      setup: [{ scale: deployment/web, replicas: 3 }, { wait: deployment/web, replicas: 3 }]
      traffic:
        - { service: web, rate: 10rps, keepAlive: true }
        - { ingress: shop, name: prefix, path: /data/1, rate: 5rps }
        - { ingress: shop, name: exact, path: /data/list, rate: 5rps, retries: 1 }
        - { workload: deployment/web, ready: 2, rate: 5rps }
      steps:
        - { restart: deployment/web }
        - { wait: deployment/web }
        - { rollback: deployment/web }
        - { wait: deployment/web, condition: Available }
        - { wait: service/web }
        - { delete: pod-of/statefulset/db, gracePeriod: 0s }
        - { wait: statefulset/db }
        - { delete: pod/app=web }
        - { wait: deployment/web }
      expect: { outage: 1s, outageSum: 20s, gap: 10s, failed: 50%, p99: 2s }
  nodes.yaml:
    - apiVersion: sauropod.dev/v1alpha1
      kind: Experiment
      cluster: { workers: 3, zones: 3, manifests: [app.yaml], place: { deployment/web: zone=zone-a } }
      traffic:
        - { service: web, rate: 5rps, via: load-balancer }
        - { service: db, rate: 5rps }
      steps:
        - { drain: node-of/deployment/web }
        - { uncordon: node-of/deployment/web }
        - { wait: deployment/web }
        - { taint: node-of/statefulset/db, with: "example.com/broken=yes:NoExecute" }
        - { sleep: 5s }
        - { shutdown: node-of/service/web, for: 3s }
        - { wait: deployment/web }
        - { terminate: node-of/deployment/web }
        - { wait: deployment/web }
      expect: { gap: 30s }
  network.yaml:
    - apiVersion: sauropod.dev/v1alpha1
      kind: Experiment
      cluster: { workers: 2, zones: 2, manifests: [app.yaml] }
      traffic:
        - { service: web, rate: 10rps, timeout: 500ms }
        - { service: db, rate: 5rps, protocol: tcp, via: nodes }
      steps:
        - { drop: pod/app=web, share: 50%, for: 2s }
        - { delay: worker-1, by: 100ms, for: 1s }
        - { partition: [worker-1, worker-2], for: 2s }
        - { partition: one-of/statefulset/db }
        - { sleep: 2s }
        - { heal: all }
        - { kill: pod-of/service/web }
        - { wait: deployment/web }
      vary: { steps.0.share: [20%, 60%] }
      repeat: 2
      expect: { failed: 60% }
  nemesis.yaml:
    - apiVersion: sauropod.dev/v1alpha1
      kind: Experiment
      cluster: { workers: 2, manifests: [app.yaml] }
      traffic: [{ service: db, rate: 5rps }]
      steps: [{ nemesis: 40s, on: statefulset/db }, { nemesis: 10s, on: deployment/web, faults: [partition] }]
      expect: { failed: 0% }
  failures.yaml:
    - apiVersion: sauropod.dev/v1alpha1
      kind: Experiment
      cluster: { workers: 1, manifests: [app.yaml] }
      traffic: [{ service: web, rate: 2rps }]
      steps: [{ sleep: 1s }]
      vary:
        steps:
          - [{ rollback: deployment/web }]
          - [{ delete: pod/app=typo }]
          - [{ wait: deployment/web, replicas: 3, timeout: 2s }]
          - [{ apply: job.yaml }, { wait: job/check, timeout: 3s }]
