# The Service of hello.yaml from outside, in both ways: by an Ingress, and by a Gateway with a route.
# sauropod addons enable ingress
# kubectl apply -f examples/hello.yaml -f examples/ingress.yaml
# kubectl get ingress,gateway       # each has an ADDRESS: curl http://ADDRESS/hello
apiVersion: networking.k8s.io/v1
kind: Ingress
metadata:
  name: hello
spec:
  rules:
    - http:
        paths:
          - path: /hello
            pathType: Prefix
            backend:
              service: { name: hello, port: { name: http } }
---
apiVersion: gateway.networking.k8s.io/v1
kind: Gateway
metadata:
  name: hello
spec:
  gatewayClassName: sauropod
  listeners:
    - { name: http, protocol: HTTP, port: 80 }
---
apiVersion: gateway.networking.k8s.io/v1
kind: HTTPRoute
metadata:
  name: hello
spec:
  parentRefs:
    - name: hello
  rules:
    # The pods see /hello/world as /world.
    - matches:
        - path: { type: PathPrefix, value: /hello }
      filters:
        - type: URLRewrite
          urlRewrite:
            path: { type: ReplacePrefixMatch, replacePrefixMatch: / }
      backendRefs:
        - { name: hello, port: 8080 }
