# By default, the primary acknowledges a commit before any replica has it.
apiVersion: v1
kind: ConfigMap
metadata: { name: patroni }
data: { SYNCHRONOUS: "false" }
