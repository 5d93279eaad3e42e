apiVersion: examples.sauropod.dev/v1
kind: Site
metadata: { name: blog }
spec: { host: blog.example.com, content: hello, replicas: 0 }
