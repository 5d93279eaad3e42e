apiVersion: v1
kind: Pod
metadata: { generateName: half- }
spec:
  priority: 3
  nodeSelector: { pool: bench }
  tolerations: [{ operator: Exists }]
  containers: [{ name: c, image: pause, resources: { requests: { cpu: "2" } } }]
