- name: Turnover
  defaultPodTemplatePath: pod.yaml
  workloadTemplate:
    - { opcode: createNodes, countParam: $nodes, labelNodePrepareStrategy: { labelKey: pool, labelValues: [bench] } }
    - { opcode: createNamespaces, prefix: old, count: 2 }
    - { opcode: createPodSets, count: 2, namespacePrefix: old, createPodsOp: { opcode: createPods, countParam: $nodes } }
    - { opcode: startCollectingMetrics, namespaces: [new] }
    - { opcode: createPods, countParam: $nodes, namespace: new, skipWaitToCompletion: true }
    - { opcode: sleep, duration: 10ms }
    - { opcode: deletePods, namespace: old-0, deletePodsPerSecond: 100 }
    - { opcode: barrier }
    - { opcode: stopCollectingMetrics }
  workloads:
    - { name: 2Nodes, threshold: 5, params: { nodes: 2 } }
    - { name: Forgetful }
- name: Devices
  workloadTemplate: [{ opcode: createResourceDriver }]
  workloads: [{ name: any }]
