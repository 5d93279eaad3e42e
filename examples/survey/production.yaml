# The values that the survey's remedies call for.
topologySpreadConstraints:
  - topologyKey: topology.kubernetes.io/zone
    maxSkew: 1
    whenUnsatisfiable: ScheduleAnyway
    labelSelector: { matchLabels: { app: web } }
    matchLabelKeys: [pod-template-hash]
lifecycle: { preStop: { sleep: { seconds: 5 } } }
podDisruptionBudget: { maxUnavailable: 1 }
