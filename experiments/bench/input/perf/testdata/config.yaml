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
- name: Claims
  workloadTemplate:
    - opcode: createNodes
      countParam: $nodes
      nodeTemplatePath: node.yaml
      nodeAllocatableStrategy: { csiNodeAllocatable: { disk.example.com: { count: 1 } } }
    - { opcode: createResourceDriver, driverName: gpu.example.com, nodes: rack-*, maxClaimsPerNode: 1 }
    - { opcode: createAny, templatePath: device_class.yaml }
    - { opcode: createAny, templatePath: device_claim.yaml, namespace: held }
    - { opcode: allocResourceClaims, namespace: held }
    - { opcode: startCollectingMetrics, namespaces: [gated, steady], labelSelector: { measured: "yes" } }
    - opcode: createPods
      countParam: $nodes
      namespace: gated
      podTemplatePath: gated_pod.yaml
      templateParams: { isGated: true, milli: $milli }
      persistentVolumeTemplatePath: volume.yaml
      persistentVolumeClaimTemplatePath: volume_claim.yaml
      skipWaitToCompletion: true
    - { opcode: barrier, stageRequirement: Attempted }
    - opcode: updateAny
      countParam: $nodes
      namespace: gated
      templatePath: gated_pod.yaml
      templateParams: { isGated: false, milli: $milli }
    - { opcode: barrier, labelSelector: { measured: "yes" } }
    - { opcode: createPods, count: 1, namespace: steady, steadyState: true, duration: 200ms }
    - { opcode: stopCollectingMetrics }
  workloads:
    - { name: 2Nodes, threshold: { testdata: 7 }, params: { nodes: 2, milli: 300 } }
