# The StatefulSet adopts this claim, so its first member gets a disk that faults can reach.
apiVersion: v1
kind: PersistentVolumeClaim
metadata: { name: data-etcd-0 }
spec: { storageClassName: crash-test, accessModes: [ReadWriteOnce], resources: { requests: { storage: 1Gi } } }
