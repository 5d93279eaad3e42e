apiVersion: v1
kind: PersistentVolume
metadata: {name: objects-csi}
spec:
  capacity: {storage: 1Gi}
  accessModes: [ReadWriteOnce, ReadOnlyMany]
  persistentVolumeReclaimPolicy: Delete
  storageClassName: fast
  volumeAttributesClassName: gold
  volumeMode: Filesystem
  mountOptions: [noatime]
  claimRef: {namespace: objects, name: data}
  csi:
    driver: csi.example.com
    volumeHandle: vol-1
    volumeAttributes: {a: b}
    controllerPublishSecretRef: {name: secret, namespace: default}
    controllerExpandSecretRef: {name: secret, namespace: default}
    nodeStageSecretRef: {name: secret, namespace: default}
    nodePublishSecretRef: {name: secret, namespace: default}
    nodeExpandSecretRef: {name: secret, namespace: default}
status: {phase: Bound, reason: Example, lastPhaseTransitionTime: 2020-01-01T00:00:00Z}
---
apiVersion: v1
kind: PersistentVolume
metadata: {name: objects-local}
spec:
  capacity: {storage: 1Gi}
  accessModes: [ReadWriteOncePod]
  volumeMode: Block
  local: {path: /dev/data}
  nodeAffinity: {required: {nodeSelectorTerms: [{matchExpressions: [{key: kubernetes.io/hostname, operator: In, values: [node-1]}]}]}}
---
apiVersion: v1
kind: PersistentVolume
metadata: {name: objects-host}
spec: {capacity: {storage: 1Gi}, accessModes: [ReadWriteMany], persistentVolumeReclaimPolicy: Recycle, hostPath: {path: /data, type: Directory}}
---
apiVersion: v1
kind: PersistentVolume
metadata: {name: objects-iscsi}
spec:
  capacity: {storage: 1Gi}
  accessModes: [ReadWriteOnce]
  iscsi:
    targetPortal: 192.0.2.1:3260
    iqn: eui.0123456789ABCDEF
    lun: 2
    initiatorName: naa.0123456789ABCDEF0123456789ABCDEF
    chapAuthDiscovery: true
    secretRef: {name: secret, namespace: default}
---
{apiVersion: v1, kind: PersistentVolume, metadata: {name: objects-nfs}, spec: {capacity: {storage: 1Gi}, accessModes: [ReadWriteMany], nfs: {server: example.com, path: /a}}}
---
{apiVersion: v1, kind: PersistentVolume, metadata: {name: objects-fc}, spec: {capacity: {storage: 1Gi}, accessModes: [ReadWriteOnce], fc: {wwids: [a]}}}
---
{apiVersion: v1, kind: PersistentVolume, metadata: {name: objects-azure-file}, spec: {capacity: {storage: 1Gi}, accessModes: [ReadWriteMany], azureFile: {secretName: a, shareName: a, secretNamespace: default}}}
---
{apiVersion: v1, kind: PersistentVolume, metadata: {name: objects-azure-disk}, spec: {capacity: {storage: 1Gi}, accessModes: [ReadWriteOnce], azureDisk: {diskName: a, diskURI: /subscriptions/a, kind: Managed}}}
---
{apiVersion: v1, kind: PersistentVolume, metadata: {name: objects-cinder}, spec: {capacity: {storage: 1Gi}, accessModes: [ReadWriteOnce], cinder: {volumeID: a, secretRef: {name: a, namespace: default}}}}
---
{apiVersion: v1, kind: PersistentVolume, metadata: {name: objects-gluster}, spec: {capacity: {storage: 1Gi}, accessModes: [ReadWriteMany], glusterfs: {endpoints: a, path: a, endpointsNamespace: default}}}
---
{apiVersion: v1, kind: PersistentVolume, metadata: {name: objects-storageos}, spec: {capacity: {storage: 1Gi}, accessModes: [ReadWriteOnce], storageos: {volumeName: a, secretRef: {name: a, namespace: default}}}}
---
{apiVersion: v1, kind: PersistentVolume, metadata: {name: objects-rbd}, spec: {capacity: {storage: 1Gi}, accessModes: [ReadWriteOnce], rbd: {monitors: [a], image: a}}}
---
apiVersion: v1
kind: PersistentVolumeClaim
metadata: {name: data}
spec:
  accessModes: [ReadWriteOnce]
  storageClassName: fast
  volumeAttributesClassName: gold
  volumeMode: Filesystem
  volumeName: objects-csi
  selector: {matchLabels: {disk: ssd}}
  resources: {requests: {storage: 1Gi}, limits: {storage: 2Gi}}
status:
  phase: Bound
  accessModes: [ReadWriteOnce]
  capacity: {storage: 1Gi}
  allocatedResources: {storage: 1Gi}
  allocatedResourceStatuses: {storage: NodeResizePending}
  currentVolumeAttributesClassName: gold
  modifyVolumeStatus: {status: Pending, targetVolumeAttributesClassName: silver}
  conditions: [{type: Resizing, status: "True"}]
---
apiVersion: v1
kind: PersistentVolumeClaim
metadata: {name: clone}
spec:
  accessModes: [ReadWriteOnce]
  resources: {requests: {storage: 1Gi}}
  dataSource: {kind: PersistentVolumeClaim, name: data}
---
apiVersion: v1
kind: PersistentVolumeClaim
metadata: {name: populated}
spec:
  accessModes: [ReadWriteOnce]
  resources: {requests: {storage: 1Gi}}
  dataSourceRef: {apiGroup: example.com, kind: Backup, name: data}
---
apiVersion: storage.k8s.io/v1
kind: StorageClass
metadata: {name: objects-fast}
provisioner: example.com/disk
parameters: {type: ssd}
reclaimPolicy: Retain
mountOptions: [noatime]
allowVolumeExpansion: true
volumeBindingMode: WaitForFirstConsumer
allowedTopologies: [{matchLabelExpressions: [{key: zone, values: [a, b]}]}]
---
{apiVersion: storage.k8s.io/v1, kind: VolumeAttributesClass, metadata: {name: objects-gold}, driverName: csi.example.com, parameters: {iops: "100"}}
---
apiVersion: storage.k8s.io/v1
kind: CSIDriver
metadata: {name: csi.example.com}
spec:
  attachRequired: false
  podInfoOnMount: true
  storageCapacity: true
  requiresRepublish: true
  seLinuxMount: true
  fsGroupPolicy: File
  nodeAllocatableUpdatePeriodSeconds: 60
  volumeLifecycleModes: [Persistent, Ephemeral]
  tokenRequests: [{audience: vault, expirationSeconds: 3600}]
---
apiVersion: storage.k8s.io/v1
kind: CSINode
metadata: {name: objects-node}
spec:
  drivers: [{name: csi.example.com, nodeID: node-1, topologyKeys: [example.com/zone], allocatable: {count: 8}}]
---
apiVersion: storage.k8s.io/v1
kind: CSIStorageCapacity
metadata: {name: capacity}
storageClassName: fast
capacity: 1Ti
maximumVolumeSize: 100Gi
nodeTopology: {matchLabels: {zone: a}}
---
apiVersion: storage.k8s.io/v1
kind: VolumeAttachment
metadata: {name: objects-attachment}
spec: {attacher: csi.example.com, nodeName: node-1, source: {persistentVolumeName: objects-csi}}
status:
  attached: true
  attachmentMetadata: {device: /dev/a}
  attachError: {message: Busy, time: 2020-01-01T00:00:00Z, errorCode: 8}
  detachError: {message: Busy}
---
apiVersion: storage.k8s.io/v1
kind: VolumeAttachment
metadata: {name: objects-inline}
spec:
  attacher: csi.example.com
  nodeName: node-1
  source: {inlineVolumeSpec: {accessModes: [ReadWriteOnce], csi: {driver: csi.example.com, volumeHandle: vol-1}}}
