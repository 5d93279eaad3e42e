# Fills a node before it begins the next.   sauropod replay --scheduler-config examples/packing.yaml
apiVersion: kubescheduler.config.k8s.io/v1
kind: KubeSchedulerConfiguration
profiles:
  - plugins: { score: { disabled: [{ name: PodTopologySpread }] } }
    pluginConfig: [{ name: NodeResourcesFit, args: { scoringStrategy: { type: MostAllocated } } }]
