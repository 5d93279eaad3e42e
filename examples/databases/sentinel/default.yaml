# By default, a primary takes writes whether or not a replica hears of them.
apiVersion: v1
kind: ConfigMap
metadata: { name: redis }
data: { OPTIONS: "" }
