# The leading scheduler is killed.
apiVersion: sauropod.dev/v1alpha1
kind: Experiment
cluster: { workers: 1, runtime: hollow }
traffic:
  - { lease: kube-scheduler, namespace: kube-system }
steps:
  - { kill: scheduler, leader: true }
repeat: 5
