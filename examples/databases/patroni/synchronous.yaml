# With synchronous_mode_strict, a commit waits for a replica, and only that replica can be promoted.
apiVersion: v1
kind: ConfigMap
metadata: { name: patroni }
data: { SYNCHRONOUS: "true" }
