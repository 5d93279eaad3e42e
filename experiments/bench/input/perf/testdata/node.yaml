apiVersion: v1
kind: Node
metadata: { generateName: rack-, labels: { pool: rack } }
status:
  capacity: { cpu: 4, memory: 8Gi, pods: 10 }
  conditions: [{ type: Ready, status: "True" }]
