apiVersion: sauropod.dev/v1alpha1
kind: Experiment
steps:
  - { wait: node/worker-1, condition: Ready }
  - uncordon: worker-1
