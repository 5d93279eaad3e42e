# Volcano with the plug-ins of its Helm chart and a queue for each user, for `sauropod bench --scheduler-file`.
name: volcano
schedulerName: volcano
period: 1s
variables:
  # This has no default. It is the checkout of github.com/volcano-sh/volcano from which the programs were built.
  VOLCANO_SOURCE:
  VC_SCHEDULER: vc-scheduler
  VC_CONTROLLER_MANAGER: vc-controller-manager
  VC_WEBHOOK_MANAGER: vc-webhook-manager
ports: [WEBHOOK_PORT]
install:
  - $(VOLCANO_SOURCE)/installer/volcano-development.yaml
webhooks:
  volcano-admission-service: WEBHOOK_PORT
commands:
  admission: >-
    "$VC_WEBHOOK_MANAGER" --kubeconfig "$KUBECONFIG" --listen-address 127.0.0.1 --port "$WEBHOOK_PORT"
    --webhook-url "https://127.0.0.1:$WEBHOOK_PORT" --ca-cert-file "$RUN_DIR/ca.crt"
    --tls-cert-file "$RUN_DIR/tls.crt" --tls-private-key-file "$RUN_DIR/tls.key"
    --enabled-admission /jobs/mutate,/jobs/validate,/podgroups/validate,/queues/mutate,/queues/validate
  controllers: >-
    "$VC_CONTROLLER_MANAGER" --kubeconfig "$KUBECONFIG" --leader-elect=false --kube-api-qps 2000 --kube-api-burst 2000
  scheduler: >-
    DEBUG_SOCKET_DIR="$RUN_DIR" "$VC_SCHEDULER" --kubeconfig "$KUBECONFIG" --leader-elect=false --cache-dumper=false
    --scheduler-conf "$VOLCANO_SOURCE/installer/helm/chart/volcano/config/volcano-scheduler.conf"
queue:
  - apiVersion: scheduling.volcano.sh/v1beta1
    kind: Queue
    metadata:
      name: $(queue.name)
    spec:
      weight: 1
job:
  - apiVersion: batch.volcano.sh/v1alpha1
    kind: Job
    metadata:
      name: $(job.name)
    spec:
      schedulerName: volcano
      queue: $(queue.name)
      minAvailable: $(job.minimum)
      priorityClassName: $(job.priorityClassName)
      maxRetry: 1000000
      policies:
        - { event: PodEvicted, action: RestartJob }
      tasks:
        - $for: task
          name: $(task.name)
          replicas: $(task.size)
          minAvailable: $(task.minimum)
          template: $(task.template)
admitted:
  apiVersion: scheduling.volcano.sh/v1beta1
  kind: PodGroup
  field: status.phase
  values: [Inqueue, Running]
