apiVersion: v1
kind: PersistentVolume
spec: { accessModes: [ReadWriteOnce], capacity: { storage: 1Gi }, csi: { driver: disk.example.com } }
