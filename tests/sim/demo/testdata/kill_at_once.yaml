apiVersion: sauropod.dev/v1alpha1
kind: Experiment
traffic:
  - { service: shop, rate: 20rps }
steps:
  - { kill: node-of/deployment/shop }
