apiVersion: resource.k8s.io/v1
kind: ResourceClaim
spec: { devices: { requests: [{ name: one, exactly: { deviceClassName: gpu } }] } }
