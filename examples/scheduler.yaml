# Beside the usual profile one that fills a node before it begins the next: pods ask for it by `schedulerName: packing`.
#   sauropod config scheduler examples/scheduler.yaml      # or: up --scheduler-config
apiVersion: kubescheduler.config.k8s.io/v1
kind: KubeSchedulerConfiguration
profiles:
  - schedulerName: default-scheduler
  - schedulerName: packing
    plugins:
      score:
        disabled: [{ name: PodTopologySpread }]
        enabled: [{ name: NodeResourcesFit, weight: 5 }]
    pluginConfig:
      - name: NodeResourcesFit
        args:
          scoringStrategy: { type: MostAllocated }
