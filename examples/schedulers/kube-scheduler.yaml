# Kubernetes's own scheduler with its default profile, for `sauropod bench --scheduler-file`. It places the pods of a
# Job one by one, and knows neither queues nor gangs. With its default rate limit, it would bind 50 pods a second.
name: kube-scheduler
# This should be the version of the program. --kubernetes-version overrides it.
kubernetesVersion: "1.34"
variables:
  KUBE_SCHEDULER: kube-scheduler
plainPods: true
ports: [METRICS_PORT]
metrics: METRICS_PORT
commands:
  scheduler: >-
    "$KUBE_SCHEDULER" --kubeconfig "$KUBECONFIG" --leader-elect=false
    --kube-api-qps 5000 --kube-api-burst 5000
    --bind-address 127.0.0.1 --secure-port "$METRICS_PORT" --authorization-always-allow-paths /metrics
    --tls-cert-file "$RUN_DIR/tls.crt" --tls-private-key-file "$RUN_DIR/tls.key"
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
