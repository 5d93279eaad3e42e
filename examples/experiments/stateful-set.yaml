# A StatefulSet's pod is on a node that loses power. It is not replaced until the node is declared out of service.
apiVersion: sauropod.dev/v1alpha1
kind: Experiment
cluster: { controlPlanes: 1, workers: 4, timers: upstream, manifests: [db.yaml] }
traffic:
  - { service: db }
steps:
  - { kill: node-of/pod/db-0 }
  - { sleep: 7m }
  - { taint: node-of/pod/db-0, with: "node.kubernetes.io/out-of-service=nodeshutdown:NoExecute" }
  - { wait: statefulset/db }
