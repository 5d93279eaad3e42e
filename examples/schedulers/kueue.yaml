# Kueue in front of kube-scheduler, for `sauropod bench --scheduler-file`. Each user has a LocalQueue, and all of them
# feed one ClusterQueue whose quota is the whole cluster.
name: kueue
# This should be the version of kube-scheduler. --kubernetes-version overrides it.
kubernetesVersion: "1.34"
variables:
  # This has no default. It is the checkout of github.com/kubernetes-sigs/kueue from which the program was built.
  KUEUE_SOURCE:
  KUEUE: kueue
  KUBE_SCHEDULER: kube-scheduler
  # With StrictFIFO, no job overtakes an older one.
  KUEUE_STRATEGY: BestEffortFIFO
ports: [WEBHOOK_PORT]
install:
  - $(KUEUE_SOURCE)/config/components/crd/bases
  - $(KUEUE_SOURCE)/config/components/webhook/manifests.yaml
  # Kueue does not start until it has written a certificate of its own into these CRDs and this Secret. It serves the one
  # in RUN_DIR all the same, so its objects can be used only as v1beta2, which needs no conversion.
  - $(KUEUE_SOURCE)/config/components/crd/patches/webhook_in_clusterqueues.yaml
  - $(KUEUE_SOURCE)/config/components/crd/patches/webhook_in_cohorts.yaml
  - $(KUEUE_SOURCE)/config/components/crd/patches/webhook_in_localqueues.yaml
  - $(KUEUE_SOURCE)/config/components/crd/patches/webhook_in_multikueueclusters.yaml
  - $(KUEUE_SOURCE)/config/components/crd/patches/webhook_in_workloads.yaml
  - apiVersion: v1
    kind: Secret
    metadata: { name: kueue-webhook-server-cert, namespace: kueue-system }
webhooks:
  webhook-service: WEBHOOK_PORT
files:
  kueue.yaml:
    apiVersion: config.kueue.x-k8s.io/v1beta2
    kind: Configuration
    namespace: kueue-system
    webhook: { host: 127.0.0.1, port: $(WEBHOOK_PORT), certDir: $(RUN_DIR) }
    health: { healthProbeBindAddress: "0" }
    metrics: { bindAddress: "0" }
    leaderElection: { leaderElect: false }
    clientConnection: { qps: 2000, burst: 2000 }
    controller:
      groupKindConcurrency: { Job.batch: 5, Workload.kueue.x-k8s.io: 10 }
    integrations: { frameworks: [batch/job] }
    featureGates: { VisibilityOnDemand: false }
commands:
  kueue: >-
    "$KUEUE" --config "$RUN_DIR/kueue.yaml"
  scheduler: >-
    "$KUBE_SCHEDULER" --kubeconfig "$KUBECONFIG" --secure-port 0 --leader-elect=false
    --kube-api-qps 2000 --kube-api-burst 2000
setup:
  - apiVersion: kueue.x-k8s.io/v1beta2
    kind: ResourceFlavor
    metadata: { name: any }
  - apiVersion: kueue.x-k8s.io/v1beta2
    kind: ClusterQueue
    metadata: { name: cluster }
    spec:
      namespaceSelector: {}
      queueingStrategy: $(KUEUE_STRATEGY)
      preemption: { withinClusterQueue: LowerPriority }
      resourceGroups:
        - coveredResources: $(cluster.resources)
          flavors:
            - name: any
              resources:
                - { $for: resource, name: $(resource.name), nominalQuota: $(resource.capacity) }
queue:
  - apiVersion: kueue.x-k8s.io/v1beta2
    kind: LocalQueue
    metadata:
      name: $(queue.name)
    spec:
      clusterQueue: cluster
job:
  - apiVersion: batch/v1
    kind: Job
    metadata:
      name: $(job.name)
      labels:
        kueue.x-k8s.io/queue-name: $(queue.name)
    spec:
      suspend: true
      parallelism: $(job.size)
      completions: $(job.size)
      backoffLimit: 1000000
      template: $(job.template)
admitted:
  apiVersion: batch/v1
  kind: Job
  field: spec.suspend
  values: [false]
