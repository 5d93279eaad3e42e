apiVersion: v1
kind: ConfigMap
metadata: { name: writer }
data: { JOURNAL: "true" }
