apiVersion: resource.k8s.io/v1
kind: DeviceClass
metadata: {name: objects-gpu}
spec:
  extendedResourceName: example.com/gpu
  selectors: [{cel: {expression: 'device.driver == "gpu.example.com"'}}]
  config: [{opaque: {driver: gpu.example.com, parameters: {sharing: true}}}]
---
apiVersion: resource.k8s.io/v1
kind: ResourceClaim
metadata: {name: requests}
spec:
  devices:
    requests:
    - name: first
      exactly:
        deviceClassName: gpu
        allocationMode: ExactCount
        count: 2
        capacity: {requests: {memory: 1Gi}}
        selectors: [{cel: {expression: 'device.attributes["gpu.example.com"].model == "a"'}}]
        tolerations: [{key: example.com/hot, operator: Equal, value: a, effect: NoExecute, tolerationSeconds: 10}]
    - name: second
      firstAvailable:
      - {name: large, deviceClassName: gpu, allocationMode: All}
      - {name: small, deviceClassName: gpu}
    constraints:
    - {requests: [first, second/large], matchAttribute: gpu.example.com/numa}
    - {distinctAttribute: gpu.example.com/slot}
    config: [{requests: [first], opaque: {driver: gpu.example.com, parameters: {sharing: true}}}]
---
apiVersion: resource.k8s.io/v1
kind: ResourceClaim
metadata: {name: allocated, namespace: objects-admin}
spec:
  devices: {requests: [{name: first, exactly: {deviceClassName: gpu, adminAccess: true}}]}
status:
  reservedFor: [{resource: pods, name: web, uid: "1"}]
  allocation:
    nodeSelector: {nodeSelectorTerms: [{matchFields: [{key: metadata.name, operator: In, values: [node-1]}]}]}
    devices:
      results: [{request: first, driver: gpu.example.com, pool: node-1, device: gpu-0, adminAccess: true}]
      config: [{source: FromClass, requests: [first], opaque: {driver: gpu.example.com, parameters: {a: b}}}]
  devices:
  - driver: gpu.example.com
    pool: node-1
    device: gpu-0
    data: {a: b}
    networkData: {interfaceName: eth1, hardwareAddress: "02:00:00:00:00:01", ips: [192.0.2.1/24]}
    conditions: [{type: Ready, status: "True", reason: Ready, message: "", lastTransitionTime: 2020-01-01T00:00:00Z}]
---
apiVersion: resource.k8s.io/v1
kind: ResourceClaimTemplate
metadata: {name: template}
spec:
  metadata: {labels: {app: web}, annotations: {note: a}}
  spec:
    devices: {requests: [{name: first, exactly: {deviceClassName: gpu}}]}
---
apiVersion: resource.k8s.io/v1
kind: ResourceSlice
metadata: {name: objects-node}
spec:
  driver: gpu.example.com
  nodeName: node-1
  pool: {name: node-1, generation: 2, resourceSliceCount: 2}
  devices:
  - name: gpu-0
    attributes:
      model: {string: a}
      example.com/cores: {int: 8}
      fast: {bool: true}
      firmware: {version: 1.2.3}
    capacity: {memory: {value: 8Gi}}
    taints: [{key: example.com/hot, value: a, effect: NoSchedule, timeAdded: 2020-01-01T00:00:00Z}]
    bindsToNode: true
    bindingConditions: [example.com/Attached]
    bindingFailureConditions: [example.com/Failed]
---
apiVersion: resource.k8s.io/v1
kind: ResourceSlice
metadata: {name: objects-shared}
spec:
  driver: nic.example.com
  nodeSelector: {nodeSelectorTerms: [{matchExpressions: [{key: rack, operator: In, values: [a]}]}]}
  pool: {name: rack/a, generation: 0, resourceSliceCount: 1}
  devices:
  - name: nic-0
    allowMultipleAllocations: true
    capacity:
      bandwidth: {value: "10", requestPolicy: {default: "2", validRange: {min: "2", max: "8", step: "2"}}}
      queues: {value: "10", requestPolicy: {default: "2", validValues: ["2", "4"]}}
---
apiVersion: resource.k8s.io/v1
kind: ResourceSlice
metadata: {name: objects-per-device}
spec:
  driver: nic.example.com
  perDeviceNodeSelection: true
  pool: {name: all, generation: 1, resourceSliceCount: 1}
  devices: [{name: nic-0, nodeName: node-1}, {name: nic-1, allNodes: true}]
---
apiVersion: resource.k8s.io/v1
kind: ResourceSlice
metadata: {name: objects-counters}
spec:
  driver: gpu.example.com
  allNodes: true
  pool: {name: all, generation: 1, resourceSliceCount: 2}
  sharedCounters: [{name: chip, counters: {cores: {value: "8"}}}]
