# sauropod config scheduler examples/scheduler-plugin/config.yaml
# kubectl annotate node worker-1 example.com/price=9
apiVersion: kubescheduler.config.k8s.io/v1
kind: KubeSchedulerConfiguration
profiles:
  - schedulerName: default-scheduler
    plugins:
      multiPoint:
        enabled: [{ name: Cheapest, weight: 3 }]
    pluginConfig:
      - name: Cheapest
        args: { module: cheapest.ts, limit: 5 }
