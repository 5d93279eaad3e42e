# Each workload but the first has one weakness, which its name gives.
apiVersion: apps/v1
kind: Deployment
metadata: { name: sound, namespace: other }
spec:
  selector: { matchLabels: { app: sound } }
  template:
    metadata: { labels: { app: sound } }
    spec:
      topologySpreadConstraints:
        - maxSkew: 1
          topologyKey: topology.kubernetes.io/zone
          whenUnsatisfiable: DoNotSchedule
          nodeTaintsPolicy: Honor
          labelSelector: { matchLabels: { app: sound } }
      containers:
        - name: server
          image: sauropod.dev/echo:1
          readinessProbe: { httpGet: { path: /healthz, port: 8080 }, periodSeconds: 1 }
          lifecycle: { preStop: { sleep: { seconds: 1 } } }
---
apiVersion: v1
kind: Service
metadata: { name: sound, namespace: other }
spec: { selector: { app: sound }, ports: [{ port: 8080 }] }
---
apiVersion: apps/v1
kind: Deployment
metadata: { name: no-probe }
spec:
  replicas: 4
  selector: { matchLabels: { app: no-probe } }
  template:
    metadata: { labels: { app: no-probe } }
    spec:
      topologySpreadConstraints:
        - maxSkew: 1
          topologyKey: topology.kubernetes.io/zone
          whenUnsatisfiable: DoNotSchedule
          nodeTaintsPolicy: Honor
          labelSelector: { matchLabels: { app: no-probe } }
      containers:
        - name: server
          image: sauropod.dev/echo:1
          lifecycle: { preStop: { sleep: { seconds: 1 } } }
---
apiVersion: v1
kind: Service
metadata: { name: no-probe }
spec: { selector: { app: no-probe }, ports: [{ port: 8080 }] }
---
apiVersion: apps/v1
kind: Deployment
metadata: { name: no-hook }
spec:
  replicas: 4
  selector: { matchLabels: { app: no-hook } }
  template:
    metadata: { labels: { app: no-hook } }
    spec:
      topologySpreadConstraints:
        - maxSkew: 1
          topologyKey: topology.kubernetes.io/zone
          whenUnsatisfiable: DoNotSchedule
          nodeTaintsPolicy: Honor
          labelSelector: { matchLabels: { app: no-hook } }
      containers:
        - name: server
          image: sauropod.dev/echo:1
          readinessProbe: { httpGet: { path: /healthz, port: 8080 }, periodSeconds: 1 }
---
apiVersion: v1
kind: Service
metadata: { name: no-hook }
spec: { selector: { app: no-hook }, ports: [{ port: 8080 }] }
---
apiVersion: apps/v1
kind: Deployment
metadata: { name: one-node }
spec:
  replicas: 2
  selector: { matchLabels: { app: one-node } }
  template:
    metadata: { labels: { app: one-node } }
    spec:
      nodeSelector: { kubernetes.io/hostname: worker-1 }
      containers:
        - name: server
          image: sauropod.dev/echo:1
          readinessProbe: { httpGet: { path: /healthz, port: 8080 }, periodSeconds: 1 }
          lifecycle: { preStop: { sleep: { seconds: 1 } } }
---
apiVersion: v1
kind: Service
metadata: { name: one-node }
spec: { selector: { app: one-node }, ports: [{ port: 8080 }] }
---
apiVersion: apps/v1
kind: Deployment
metadata: { name: one-zone }
spec:
  replicas: 2
  selector: { matchLabels: { app: one-zone } }
  template:
    metadata: { labels: { app: one-zone } }
    spec:
      nodeSelector: { topology.kubernetes.io/zone: zone-b }
      containers:
        - name: server
          image: sauropod.dev/echo:1
          readinessProbe: { httpGet: { path: /healthz, port: 8080 }, periodSeconds: 1 }
          lifecycle: { preStop: { sleep: { seconds: 1 } } }
---
apiVersion: v1
kind: Service
metadata: { name: one-zone }
spec: { selector: { app: one-zone }, ports: [{ port: 8080 }] }
---
apiVersion: apps/v1
kind: StatefulSet
metadata: { name: volume }
spec:
  replicas: 1
  selector: { matchLabels: { app: volume } }
  volumeClaimTemplates:
    - metadata: { name: data }
      spec: { storageClassName: fast, accessModes: [ReadWriteOnce], resources: { requests: { storage: 1Gi } } }
  template:
    metadata: { labels: { app: volume } }
    spec:
      nodeSelector: { kubernetes.io/hostname: worker-1 }
      containers:
        - name: server
          image: sauropod.dev/echo:1
          readinessProbe: { httpGet: { path: /healthz, port: 8080 }, periodSeconds: 1 }
          lifecycle: { preStop: { sleep: { seconds: 1 } } }
---
apiVersion: v1
kind: Service
metadata: { name: volume }
spec: { selector: { app: volume }, ports: [{ port: 8080 }] }
---
apiVersion: apps/v1
kind: Deployment
metadata: { name: strict }
spec:
  replicas: 4
  selector: { matchLabels: { app: strict } }
  template:
    metadata: { labels: { app: strict } }
    spec:
      topologySpreadConstraints:
        - maxSkew: 1
          topologyKey: topology.kubernetes.io/zone
          whenUnsatisfiable: DoNotSchedule
          nodeTaintsPolicy: Honor
          labelSelector: { matchLabels: { app: strict } }
      containers:
        - name: server
          image: sauropod.dev/echo:1
          readinessProbe: { httpGet: { path: /healthz, port: 8080 }, periodSeconds: 1 }
          lifecycle: { preStop: { sleep: { seconds: 1 } } }
---
apiVersion: v1
kind: Service
metadata: { name: strict }
spec: { selector: { app: strict }, ports: [{ port: 8080 }] }
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata: { name: strict }
spec: { maxUnavailable: 0, selector: { matchLabels: { app: strict } } }
---
apiVersion: autoscaling/v2
kind: HorizontalPodAutoscaler
metadata: { name: sound, namespace: other }
spec: { minReplicas: 4, maxReplicas: 8, scaleTargetRef: { apiVersion: apps/v1, kind: Deployment, name: sound } }
---
apiVersion: monitoring.coreos.com/v1
kind: ServiceMonitor
metadata: { name: sound, namespace: other }
