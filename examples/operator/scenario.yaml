# sauropod explore --setup scenario.yaml -- ./operator
setup:
  - config/crd.yaml
steps:
  - apply:
      apiVersion: examples.sauropod.dev/v1
      kind: Site
      metadata: { name: blog }
      spec: { host: blog.example.com, content: hello, replicas: 1 }
  - apply:
      apiVersion: examples.sauropod.dev/v1
      kind: Site
      metadata: { name: blog }
      spec: { host: blog.example.com, content: goodbye, replicas: 3 }
  - delete:
      apiVersion: examples.sauropod.dev/v1
      kind: Site
      metadata: { name: blog }
