apiVersion: sauropod.dev/v1alpha1
kind: Experiment
steps: [{ wait: deployment/shop }]
