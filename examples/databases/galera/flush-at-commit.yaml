apiVersion: v1
kind: ConfigMap
metadata: { name: galera }
data: { FLUSH_LOG: "1" }
