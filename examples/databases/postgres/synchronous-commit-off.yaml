apiVersion: v1
kind: ConfigMap
metadata: { name: pg }
data: { FSYNC: "on", SYNCHRONOUS_COMMIT: "off" }
