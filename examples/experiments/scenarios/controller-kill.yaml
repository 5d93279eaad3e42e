# The leading controller manager is killed.
apiVersion: sauropod.dev/v1alpha1
kind: Experiment
cluster: { workers: 1, runtime: hollow }
traffic:
  - { lease: kube-controller-manager, namespace: kube-system }
steps:
  - { kill: controller-manager, leader: true }
repeat: 5
