replicas: 2
topologySpreadConstraints: []
lifecycle: {}
podDisruptionBudget: {}
