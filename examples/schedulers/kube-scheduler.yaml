# Kubernetes's own scheduler with its default profile, for `sauropod bench --scheduler-file`. It places the pods of a
# Job one by one, and knows neither queues nor gangs.
name: kube-scheduler
# This should be the version of the program. --kubernetes-version overrides it.
kubernetesVersion: "1.34"
variables:
  KUBE_SCHEDULER: kube-scheduler
commands:
  scheduler: >-
    "$KUBE_SCHEDULER" --kubeconfig "$KUBECONFIG" --secure-port 0 --leader-elect=false
    --kube-api-qps 2000 --kube-api-burst 2000
job:
  - $for: task
    apiVersion: batch/v1
    kind: Job
    metadata:
      name: $(job.name)-$(task.name)
    spec:
      parallelism: $(task.size)
      completions: $(task.size)
      backoffLimit: 1000000
      template: $(task.template)
