# Each item is the documents of one file. The last is refused.
- - apiVersion: config.kwok.x-k8s.io/v1alpha1
    kind: KwokctlConfiguration
    metadata: { name: a }
    status: { version: a }
    options:
      kubeApiserverPort: 6550
      kubeVersion: v1.35.0
      kubeFeatureGates: ClusterTrustBundle=true
      kubeAuditPolicy: audit.yaml
      disableKubeScheduler: true
      kubeSchedulerConfig: scheduler.yaml
    componentsPatches: [{ name: kube-apiserver, extraArgs: [{ key: v, value: "3" }] }]
- - { apiVersion: config.kwok.x-k8s.io/v1alpha1, kind: KwokctlConfiguration }
  - apiVersion: config.kwok.x-k8s.io/v1alpha1
    kind: KwokConfiguration
    metadata: { name: a }
    status: { version: a }
    options: { manageAllNodes: false }
- - apiVersion: config.kwok.x-k8s.io/v1alpha1
    kind: KwokctlConfiguration
    options: { disableKubeControllerManager: true }
    components: [{ name: a }]
