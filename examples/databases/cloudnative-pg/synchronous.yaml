# Three instances of PostgreSQL, whose commits wait for one replica.
apiVersion: postgresql.cnpg.io/v1
kind: Cluster
metadata: { name: pg }
spec:
  instances: 3
  imageName: ghcr.io/cloudnative-pg/postgresql:15
  storage: { size: 1Gi }
  postgresql:
    synchronous: { method: any, number: 1 }
  affinity:
    podAntiAffinityType: required
    # An operator that is cut off together with the primary could not replace it.
    additionalPodAntiAffinity:
      requiredDuringSchedulingIgnoredDuringExecution:
        - topologyKey: kubernetes.io/hostname
          namespaces: [cnpg-system]
          labelSelector: { matchLabels: { app.kubernetes.io/name: cloudnative-pg } }
