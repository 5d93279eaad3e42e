# A scheduler with a CRD, a webhook, two processes and a queue for each user, which runs one Job at a time.
name: small-queue
schedulerName: small
namespacePerUser: true
variables: { DENO: deno }
ports: [PORT]
install:
  - apiVersion: admissionregistration.k8s.io/v1
    kind: MutatingWebhookConfiguration
    metadata: { name: suspend }
    webhooks:
      - name: suspend.example.com
        admissionReviewVersions: [v1]
        sideEffects: None
        clientConfig: { service: { name: hook, namespace: small, path: /jobs } }
        rules: [{ apiGroups: [batch], apiVersions: [v1], operations: [CREATE], resources: [jobs] }]
  - apiVersion: apiextensions.k8s.io/v1
    kind: CustomResourceDefinition
    metadata: { name: queues.example.com }
    spec:
      group: example.com
      scope: Namespaced
      names: { kind: Queue, plural: queues }
      versions: [{ name: v1, served: true, storage: true, schema: { openAPIV3Schema: { type: object } } }]
  - { apiVersion: apps/v1, kind: Deployment, metadata: { name: hook, namespace: small } }
webhooks: { hook: PORT }
commands:
  admission: '"$DENO" run -A --no-check "$FILE_DIR/small_scheduler.ts" admit'
  scheduler: '"$DENO" run -A --no-check "$FILE_DIR/small_scheduler.ts" schedule'
queue:
  - { apiVersion: example.com/v1, kind: Queue, metadata: { name: $(queue.name) } }
job:
  - apiVersion: batch/v1
    kind: Job
    metadata: { name: $(job.name), labels: { queue: $(queue.name) } }
    spec: { parallelism: $(job.size), completions: $(job.size), template: $(job.template) }
admitted: { apiVersion: batch/v1, kind: Job, field: spec.suspend, values: [false] }
