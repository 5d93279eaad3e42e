apiVersion: admissionregistration.k8s.io/v1
kind: MutatingWebhookConfiguration
metadata:
  name: sites
webhooks:
  - name: mutate.examples.sauropod.dev
    admissionReviewVersions: [v1]
    sideEffects: None
    clientConfig:
      service: { namespace: default, name: site-operator, path: /mutate-examples-sauropod-dev-v1-site }
    rules:
      - { apiGroups: [examples.sauropod.dev], apiVersions: [v1], resources: [sites], operations: [CREATE, UPDATE] }
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingWebhookConfiguration
metadata:
  name: sites
webhooks:
  - name: validate.examples.sauropod.dev
    admissionReviewVersions: [v1]
    sideEffects: None
    clientConfig:
      service: { namespace: default, name: site-operator, path: /validate-examples-sauropod-dev-v1-site }
    rules:
      - { apiGroups: [examples.sauropod.dev], apiVersions: [v1], resources: [sites], operations: [CREATE, UPDATE] }
