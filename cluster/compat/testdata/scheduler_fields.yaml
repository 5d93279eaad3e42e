# Each item is the documents of one file. The last is refused.
- - apiVersion: kubescheduler.config.k8s.io/v1
    kind: KubeSchedulerConfiguration
    percentageOfNodesToScore: 50
    podInitialBackoffSeconds: 2
    podMaxBackoffSeconds: 20
    parallelism: 2
    leaderElection: { leaderElect: false }
    clientConnection: { qps: 1 }
    delayCacheUntilActive: true
    enableProfiling: true
    enableContentionProfiling: true
    extenders:
      - urlPrefix: https://127.0.0.1:1
        filterVerb: a
        prioritizeVerb: b
        preemptVerb: c
        bindVerb: d
        weight: 2
        httpTimeout: 2s
        nodeCacheCapable: true
        ignorable: true
        managedResources: [{ name: a.io/gpu, ignoredByScheduler: true }]
        tlsConfig: { caData: YQ==, certData: Yg==, keyData: Yw== }
      - { urlPrefix: "https://127.0.0.1:2", enableHTTPS: true }
    profiles:
      - schedulerName: other
        percentageOfNodesToScore: 50
        plugins:
          multiPoint: { disabled: [{ name: ImageLocality }] }
          preEnqueue: { disabled: [{ name: SchedulingGates }] }
          filter: { disabled: [{ name: NodePorts }] }
          postFilter: { disabled: [{ name: DefaultPreemption }] }
          score: { enabled: [{ name: NodeAffinity, weight: 7 }] }
          queueSort: &other { disabled: [{ name: "*" }] }
          preFilter: *other
          preScore: *other
          reserve: *other
          permit: *other
          preBind: *other
          bind: *other
          postBind: *other
        pluginConfig:
          - name: NodeResourcesFit
            args:
              apiVersion: &version kubescheduler.config.k8s.io/v1
              kind: NodeResourcesFitArgs
              ignoredResources: [a.io/b]
              ignoredResourceGroups: [a.io]
              scoringStrategy:
                type: RequestedToCapacityRatio
                resources: [{ name: cpu, weight: 3 }]
                requestedToCapacityRatio: { shape: [{ utilization: 10, score: 3 }] }
          - name: NodeAffinity
            args:
              apiVersion: *version
              kind: NodeAffinityArgs
              addedAffinity:
                requiredDuringSchedulingIgnoredDuringExecution:
                  nodeSelectorTerms:
                    - matchExpressions: [{ key: a, operator: In, values: [b] }]
                      matchFields: [{ key: metadata.name, operator: In, values: [b] }]
                preferredDuringSchedulingIgnoredDuringExecution:
                  - { weight: 3, preference: { matchExpressions: [{ key: a, operator: Exists }] } }
          - name: InterPodAffinity
            args: { apiVersion: *version, kind: InterPodAffinityArgs, hardPodAffinityWeight: 3, ignorePreferredTermsOfExistingPods: true }
          - name: PodTopologySpread
            args:
              apiVersion: *version
              kind: PodTopologySpreadArgs
              defaultingType: List
              defaultConstraints:
                - { maxSkew: 1, topologyKey: a, whenUnsatisfiable: DoNotSchedule, minDomains: 2, nodeAffinityPolicy: Ignore, nodeTaintsPolicy: Honor }
          - name: DefaultPreemption
            args: { apiVersion: *version, kind: DefaultPreemptionArgs, minCandidateNodesPercentage: 3, minCandidateNodesAbsolute: 3 }
- - apiVersion: kubescheduler.config.k8s.io/v1
    kind: KubeSchedulerConfiguration
    extenders:
      - { urlPrefix: "https://127.0.0.1:1", tlsConfig: { caFile: a, certFile: b, keyFile: c, insecure: true, serverName: d } }
    profiles:
      - pluginConfig:
          - name: NodeResourcesBalancedAllocation
            args: { apiVersion: *version, kind: NodeResourcesBalancedAllocationArgs, resources: [{ name: a.io/gpu }] }
