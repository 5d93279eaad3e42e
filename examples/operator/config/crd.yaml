apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
  name: sites.examples.sauropod.dev
spec:
  group: examples.sauropod.dev
  names: { kind: Site, plural: sites }
  scope: Namespaced
  versions:
    - name: v1
      served: true
      storage: true
      subresources: { status: {} }
      schema:
        openAPIV3Schema:
          type: object
          required: [spec]
          properties:
            spec:
              type: object
              required: [content, replicas]
              properties:
                host: { type: string }
                content: { type: string }
                replicas: { type: integer, format: int32, minimum: 0 }
            status:
              type: object
              properties:
                observedGeneration: { type: integer }
                url: { type: string }
