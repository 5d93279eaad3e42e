# The probes of a control plane on a cluster of yours, while a command of yours breaks it:
#   sauropod chaos run your-cluster.yaml --subject context/NAME
# Replace the first step by your own, such as one that restarts an apiserver. It gets KUBECONFIG, with that context.
apiVersion: sauropod.dev/v1alpha1
kind: Experiment
traffic:
  - { controlPlane: true }
steps:
  - { run: [echo, nothing is broken yet] }
  - { sleep: 3s }
  - { settle: 1s }
expect: { gap: 20s }
