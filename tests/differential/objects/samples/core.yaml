apiVersion: v1
kind: ConfigMap
metadata:
  name: config
  labels: {app: web}
  annotations: {example.com/note: a}
  finalizers: [example.com/keep]
  ownerReferences: [{apiVersion: apps/v1, kind: Deployment, name: web, uid: "1", controller: true, blockOwnerDeletion: true}]
data: {a.txt: a}
binaryData: {b.bin: Yg==}
---
{apiVersion: v1, kind: ConfigMap, metadata: {name: immutable}, immutable: true, data: {a: a}}
---
{apiVersion: v1, kind: Secret, metadata: {name: opaque}, type: Opaque, immutable: true, data: {a: YQ==}, stringData: {b: b}}
---
{apiVersion: v1, kind: Secret, metadata: {name: tls}, type: kubernetes.io/tls, data: {tls.crt: YQ==, tls.key: YQ==}}
---
{apiVersion: v1, kind: Secret, metadata: {name: docker}, type: kubernetes.io/dockerconfigjson, data: {.dockerconfigjson: e30=}}
---
apiVersion: v1
kind: Secret
metadata: {name: token, annotations: {kubernetes.io/service-account.name: robot}}
type: kubernetes.io/service-account-token
---
apiVersion: v1
kind: ServiceAccount
metadata: {name: account}
automountServiceAccountToken: false
secrets: [{name: token}]
imagePullSecrets: [{name: registry}]
---
apiVersion: v1
kind: Namespace
metadata: {name: objects-sample, labels: {pod-security.kubernetes.io/enforce: baseline}}
spec: {finalizers: [example.com/keep]}
status:
  phase: Active
  conditions: [{type: NamespaceContentRemaining, status: "False"}]
---
apiVersion: v1
kind: Node
metadata: {name: objects-node, labels: {node-role.kubernetes.io/worker: ""}}
spec:
  podCIDR: 198.51.100.0/24
  podCIDRs: [198.51.100.0/24, "2001:db8::/64"]
  providerID: example://node
  unschedulable: true
  taints: [{key: example.com/a, value: a, effect: NoExecute, timeAdded: 2020-01-01T00:00:00Z}]
status:
  capacity: {cpu: "4", memory: 8Gi, pods: "110", example.com/gpu: "1"}
  allocatable: {cpu: 3900m, memory: 7Gi, pods: "110"}
  addresses: [{type: InternalIP, address: 192.0.2.1}, {type: Hostname, address: node}]
  conditions: [{type: Ready, status: "True", reason: KubeletReady, lastHeartbeatTime: 2020-01-01T00:00:00Z}]
  daemonEndpoints: {kubeletEndpoint: {Port: 10250}}
  nodeInfo: {kubeletVersion: v1.36.0, osImage: Debian, swap: {capacity: 1024}}
  images: [{names: ["web:1"], sizeBytes: 1000}]
  volumesInUse: [kubernetes.io/csi/a]
  volumesAttached: [{name: kubernetes.io/csi/a, devicePath: /dev/a}]
  runtimeHandlers: [{name: runc, features: {userNamespaces: true}}]
---
apiVersion: v1
kind: LimitRange
metadata: {name: limits, namespace: objects-limited}
spec:
  limits:
  - type: Container
    min: {cpu: 100m, memory: 1Mi}
    max: {cpu: "2", memory: 1Gi}
    default: {cpu: "1", example.com/gpu: "1"}
    defaultRequest: {cpu: 500m, example.com/gpu: "1"}
    maxLimitRequestRatio: {cpu: "4"}
  - {type: Pod, max: {cpu: "4"}}
  - {type: PersistentVolumeClaim, min: {storage: 1Gi}}
---
apiVersion: v1
kind: ResourceQuota
metadata: {name: counts, namespace: objects-limited}
spec:
  hard: {pods: "10", requests.storage: 1Ti, count/jobs.batch: "5", requests.example.com/gpu: "2"}
status:
  hard: {pods: "10", limits.cpu: "4"}
  used: {pods: "1"}
---
apiVersion: v1
kind: ResourceQuota
metadata: {name: scoped, namespace: objects-limited}
spec:
  hard: {pods: "10", limits.memory: 1Gi}
  scopes: [NotBestEffort, Terminating]
  scopeSelector:
    matchExpressions:
    - {scopeName: PriorityClass, operator: In, values: [high]}
    - {scopeName: CrossNamespacePodAffinity, operator: Exists}
---
apiVersion: v1
kind: Event
metadata: {name: old-style}
involvedObject: {apiVersion: v1, kind: Pod, namespace: objects, name: web, fieldPath: spec}
type: Normal
reason: Started
message: Started the container
source: {component: kubelet, host: node-1}
count: 2
firstTimestamp: 2020-01-01T00:00:00Z
lastTimestamp: 2020-01-01T00:01:00Z
---
apiVersion: v1
kind: Event
metadata: {name: new-style}
involvedObject: {kind: Pod, namespace: objects, name: web}
eventTime: "2020-01-01T00:00:00.000000Z"
action: Start
reason: Started
message: Started the container
reportingComponent: example.com/kubelet
reportingInstance: node-1
series: {count: 2, lastObservedTime: "2020-01-01T00:01:00.000000Z"}
---
apiVersion: events.k8s.io/v1
kind: Event
metadata: {name: series}
regarding: {kind: Pod, namespace: objects, name: web}
related: {kind: Node, name: node-1}
eventTime: "2020-01-01T00:00:00.000000Z"
type: Warning
action: Start
reason: Failed
note: The container failed
reportingController: example.com/kubelet
reportingInstance: node-1
series: {count: 2, lastObservedTime: "2020-01-01T00:01:00.000000Z"}
---
apiVersion: coordination.k8s.io/v1
kind: Lease
metadata: {name: leader}
spec: {holderIdentity: a, leaseDurationSeconds: 15, leaseTransitions: 2, renewTime: "2020-01-01T00:00:00.000000Z"}
---
{apiVersion: scheduling.k8s.io/v1, kind: PriorityClass, metadata: {name: objects-low}, value: 10, description: Low, preemptionPolicy: Never}
---
apiVersion: node.k8s.io/v1
kind: RuntimeClass
metadata: {name: objects-sandbox}
handler: sandbox
overhead: {podFixed: {cpu: 100m, memory: 10Mi}}
scheduling:
  nodeSelector: {runtime: sandbox}
  tolerations: [{key: sandbox, operator: Exists, effect: NoSchedule}]
