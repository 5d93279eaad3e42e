# The primary refuses writes when no replica has answered for three seconds.
apiVersion: v1
kind: ConfigMap
metadata: { name: redis }
data: { OPTIONS: --min-replicas-to-write 1 --min-replicas-max-lag 3 }
