# A cluster for the questions of docs/capacity.md. A dump of your own also has Pods, which then stay where they are.
#   sauropod bench examples/shop-cluster.yaml --without-nodes zone=zone-c
apiVersion: v1
kind: List
items:
  - apiVersion: v1
    kind: Node
    metadata: { name: node-1, labels: { pool: general, topology.kubernetes.io/zone: zone-a } }
    status: { allocatable: { cpu: "4", memory: 16Gi } }
  - apiVersion: v1
    kind: Node
    metadata: { name: node-2, labels: { pool: general, topology.kubernetes.io/zone: zone-b } }
    status: { allocatable: { cpu: "4", memory: 16Gi } }
  - apiVersion: v1
    kind: Node
    metadata: { name: node-3, labels: { pool: general, topology.kubernetes.io/zone: zone-c } }
    status: { allocatable: { cpu: "4", memory: 16Gi } }
  - apiVersion: v1
    kind: Node
    metadata: { name: node-4, labels: { pool: general, topology.kubernetes.io/zone: zone-a } }
    status: { allocatable: { cpu: "4", memory: 16Gi } }
  - apiVersion: v1
    kind: Node
    metadata: { name: node-5, labels: { pool: general, topology.kubernetes.io/zone: zone-b } }
    status: { allocatable: { cpu: "4", memory: 16Gi } }
  - apiVersion: v1
    kind: Node
    metadata: { name: node-6, labels: { pool: general, topology.kubernetes.io/zone: zone-c } }
    status: { allocatable: { cpu: "4", memory: 16Gi } }
  - apiVersion: v1
    kind: Node
    metadata: { name: node-7, labels: { pool: general, topology.kubernetes.io/zone: zone-a } }
    status: { allocatable: { cpu: "4", memory: 16Gi } }
  - apiVersion: v1
    kind: Node
    metadata: { name: node-8, labels: { pool: general, topology.kubernetes.io/zone: zone-b } }
    status: { allocatable: { cpu: "4", memory: 16Gi } }
  - apiVersion: v1
    kind: Node
    metadata: { name: node-9, labels: { pool: general, topology.kubernetes.io/zone: zone-c } }
    status: { allocatable: { cpu: "4", memory: 16Gi } }
  - apiVersion: storage.k8s.io/v1
    kind: StorageClass
    metadata: { name: disk, annotations: { storageclass.kubernetes.io/is-default-class: "true" } }
    provisioner: disks.example.com
    volumeBindingMode: WaitForFirstConsumer
  - apiVersion: apps/v1
    kind: DaemonSet
    metadata: { name: logs }
    spec:
      selector: { matchLabels: { app: logs } }
      template:
        metadata: { labels: { app: logs } }
        spec:
          containers:
            - name: logs
              image: sauropod.dev/pause:1
              resources: { requests: { cpu: 200m, memory: 256Mi } }
  - apiVersion: apps/v1
    kind: Deployment
    metadata: { name: shop }
    spec:
      replicas: 18
      selector: { matchLabels: { app: shop } }
      template:
        metadata: { labels: { app: shop } }
        spec:
          containers:
            - name: shop
              image: sauropod.dev/pause:1
              resources: { requests: { cpu: 800m, memory: 2Gi } }
  - apiVersion: apps/v1
    kind: StatefulSet
    metadata: { name: db }
    spec:
      replicas: 3
      selector: { matchLabels: { app: db } }
      template:
        metadata: { labels: { app: db } }
        spec:
          containers:
            - name: db
              image: sauropod.dev/pause:1
              resources: { requests: { cpu: 1500m, memory: 6Gi } }
      volumeClaimTemplates:
        - metadata: { name: data }
          spec: { accessModes: [ReadWriteOnce], resources: { requests: { storage: 100Gi } } }
  - apiVersion: policy/v1
    kind: PodDisruptionBudget
    metadata: { name: shop }
    spec: { maxUnavailable: 2, selector: { matchLabels: { app: shop } } }
