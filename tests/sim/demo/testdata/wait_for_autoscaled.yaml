apiVersion: sauropod.dev/v1alpha1
kind: Experiment
steps: [{ apply: autoscaled.yaml }, { wait: deployment/shop }]
