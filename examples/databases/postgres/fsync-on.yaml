apiVersion: v1
kind: ConfigMap
metadata: { name: pg }
data: { FSYNC: "on" }
