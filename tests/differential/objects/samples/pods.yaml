apiVersion: v1
kind: Pod
metadata: {name: container, labels: {app: web}}
spec:
  containers:
  - name: web
    image: example.com/web:1
    imagePullPolicy: Never
    command: [web]
    args: [--fast]
    workingDir: /srv
    stdin: true
    tty: true
    terminationMessagePath: /tmp/end
    terminationMessagePolicy: FallbackToLogsOnError
    ports:
    - {name: http, containerPort: 80, hostPort: 8080, hostIP: 192.0.2.1, protocol: TCP}
    - {name: dns, containerPort: 53, protocol: UDP}
    envFrom:
    - {prefix: C_, configMapRef: {name: config, optional: true}}
    - secretRef: {name: secret}
---
apiVersion: v1
kind: Pod
metadata: {name: env}
spec:
  volumes: [{name: files, emptyDir: {medium: Memory, sizeLimit: 1Mi}}]
  containers:
  - name: web
    image: web
    env:
    - {name: A, value: a}
    - {name: B, valueFrom: {fieldRef: {apiVersion: v1, fieldPath: metadata.name}}}
    - {name: C, valueFrom: {fieldRef: {fieldPath: "metadata.labels['app']"}}}
    - {name: D, valueFrom: {resourceFieldRef: {containerName: web, resource: limits.cpu, divisor: 1m}}}
    - {name: E, valueFrom: {resourceFieldRef: {resource: requests.memory}}}
    - {name: F, valueFrom: {configMapKeyRef: {name: config, key: k, optional: false}}}
    - {name: G, valueFrom: {secretKeyRef: {name: secret, key: k}}}
---
apiVersion: v1
kind: Pod
metadata: {name: env-file}
spec:
  volumes: [{name: files, emptyDir: {}}]
  containers:
  - name: web
    image: web
    env: [{name: H, valueFrom: {fileKeyRef: {volumeName: files, path: env.txt, key: K}}}]
---
apiVersion: v1
kind: Pod
metadata: {name: probes}
spec:
  terminationGracePeriodSeconds: 20
  containers:
  - name: web
    image: web@sha256:0123456789abcdef0123456789abcdef0123456789abcdef0123456789abcdef
    livenessProbe:
      httpGet: {path: /live, port: http, host: example.com, scheme: HTTPS, httpHeaders: [{name: X-A, value: a}]}
      initialDelaySeconds: 2
      timeoutSeconds: 2
      periodSeconds: 5
      successThreshold: 1
      failureThreshold: 4
      terminationGracePeriodSeconds: 5
    readinessProbe: {tcpSocket: {port: 80}, successThreshold: 2}
    startupProbe: {grpc: {port: 90, service: health}}
    lifecycle:
      postStart: {exec: {command: [start]}}
      preStop: {sleep: {seconds: 5}}
---
apiVersion: v1
kind: Pod
metadata: {name: resources}
spec:
  resourceClaims:
  - {name: gpu, resourceClaimName: gpu}
  - {name: nic, resourceClaimTemplateName: nic}
  containers:
  - name: web
    image: web:1
    resizePolicy: [{resourceName: cpu, restartPolicy: NotRequired}, {resourceName: memory, restartPolicy: RestartContainer}]
    resources:
      limits: {cpu: "1", memory: 1Gi, example.com/gpu: "1", hugepages-2Mi: 4Mi}
      requests: {cpu: 500m, memory: 1Gi, example.com/gpu: "1", ephemeral-storage: 1Gi}
      claims: [{name: gpu, request: first}, {name: nic}]
---
apiVersion: v1
kind: Pod
metadata: {name: pod-resources}
spec:
  resources: {limits: {cpu: "2", memory: 2Gi}, requests: {cpu: "1", memory: 1Gi}}
  containers:
  - {name: web, image: "web:1", resources: {limits: {cpu: "1"}, requests: {cpu: 500m, memory: 512Mi}}}
---
apiVersion: v1
kind: Pod
metadata: {name: init}
spec:
  restartPolicy: Never
  activeDeadlineSeconds: 600
  initContainers:
  - {name: setup, image: "setup:1"}
  - {name: sidecar, image: "sidecar:1", restartPolicy: Always, readinessProbe: {exec: {command: [ready]}}}
  containers:
  - name: job
    image: job:1
---
apiVersion: v1
kind: Pod
metadata: {name: restart-rules}
spec:
  restartPolicy: Never
  containers:
  - name: job
    image: job:1
    restartPolicy: Never
    restartPolicyRules: [{action: Restart, exitCodes: {operator: In, values: [42]}}]
---
apiVersion: v1
kind: Pod
metadata: {name: security, annotations: {controller.kubernetes.io/pod-deletion-cost: "5"}}
spec:
  hostUsers: false
  os: {name: linux}
  shareProcessNamespace: true
  securityContext:
    runAsUser: 1000
    runAsGroup: 1000
    runAsNonRoot: true
    fsGroup: 2000
    fsGroupChangePolicy: OnRootMismatch
    supplementalGroups: [3000]
    supplementalGroupsPolicy: Strict
    seLinuxChangePolicy: Recursive
    seLinuxOptions: {level: "s0:c1"}
    seccompProfile: {type: RuntimeDefault}
    appArmorProfile: {type: RuntimeDefault}
    sysctls: [{name: net.ipv4.ip_local_port_range, value: 1024 2048}, {name: kernel.shm_rmid_forced, value: "1"}]
  containers:
  - name: web
    image: web:1
    securityContext:
      allowPrivilegeEscalation: false
      readOnlyRootFilesystem: true
      procMount: Unmasked
      runAsUser: 1001
      runAsGroup: 1001
      capabilities: {add: [NET_ADMIN], drop: [ALL]}
      seccompProfile: {type: Localhost, localhostProfile: profiles/web.json}
      appArmorProfile: {type: Localhost, localhostProfile: web}
---
apiVersion: v1
kind: Pod
metadata: {name: windows}
spec:
  os: {name: windows}
  hostNetwork: true
  securityContext:
    windowsOptions: {hostProcess: true, runAsUserName: 'NT AUTHORITY\SYSTEM'}
  containers:
  - name: web
    image: web:1
    securityContext:
      windowsOptions: {hostProcess: true, gmsaCredentialSpecName: account, gmsaCredentialSpec: spec}
---
apiVersion: v1
kind: Pod
metadata:
  name: host
  annotations:
    container.apparmor.security.beta.kubernetes.io/web: runtime/default
    seccomp.security.alpha.kubernetes.io/pod: runtime/default
spec:
  hostNetwork: true
  hostPID: true
  hostIPC: true
  nodeName: node-1
  dnsPolicy: ClusterFirstWithHostNet
  securityContext: {sysctls: [{name: vm.swappiness, value: "1"}]}
  volumes: [{name: root, hostPath: {path: /var, type: Directory}}]
  containers:
  - name: web
    image: web:latest
    ports: [{containerPort: 80}]
    securityContext: {privileged: true}
    volumeMounts: [{name: root, mountPath: /host, mountPropagation: Bidirectional}]
---
apiVersion: v1
kind: Pod
metadata: {name: names}
spec:
  serviceAccountName: robot
  automountServiceAccountToken: true
  priorityClassName: objects-high
  runtimeClassName: objects-runc
  schedulerName: custom
  hostname: web
  subdomain: shop
  setHostnameAsFQDN: false
  hostnameOverride: web.example.com
  enableServiceLinks: false
  imagePullSecrets: [{name: registry}]
  hostAliases: [{ip: 192.0.2.1, hostnames: [db.example.com]}]
  dnsPolicy: None
  dnsConfig: {nameservers: [192.0.2.53], searches: [example.com], options: [{name: ndots, value: "2"}]}
  readinessGates: [{conditionType: example.com/ready}]
  containers: [{name: web, image: "web:1"}]
---
apiVersion: v1
kind: Pod
metadata: {name: node-affinity}
spec:
  schedulingGates: [{name: example.com/wait}]
  nodeSelector: {disk: ssd}
  tolerations:
  - {key: example.com/a, operator: Equal, value: a, effect: NoExecute, tolerationSeconds: 10}
  - {operator: Exists}
  affinity:
    nodeAffinity:
      requiredDuringSchedulingIgnoredDuringExecution:
        nodeSelectorTerms:
        - matchExpressions: [{key: zone, operator: In, values: [a]}, {key: cores, operator: Gt, values: ["4"]}]
          matchFields: [{key: metadata.name, operator: NotIn, values: [node-2]}]
      preferredDuringSchedulingIgnoredDuringExecution:
      - {weight: 10, preference: {matchExpressions: [{key: fast, operator: Exists}]}}
  containers: [{name: web, image: "web:1"}]
---
apiVersion: v1
kind: Pod
metadata: {name: pod-affinity, labels: {app: web, version: one, tenant: a}}
spec:
  affinity:
    podAffinity:
      requiredDuringSchedulingIgnoredDuringExecution:
      - labelSelector: {matchLabels: {app: db}}
        namespaces: [default]
        namespaceSelector: {matchExpressions: [{key: team, operator: Exists}]}
        topologyKey: zone
        matchLabelKeys: [version]
        mismatchLabelKeys: [tenant]
    podAntiAffinity:
      preferredDuringSchedulingIgnoredDuringExecution:
      - {weight: 50, podAffinityTerm: {labelSelector: {matchLabels: {app: web}}, topologyKey: kubernetes.io/hostname}}
  topologySpreadConstraints:
  - maxSkew: 2
    minDomains: 2
    topologyKey: zone
    whenUnsatisfiable: DoNotSchedule
    labelSelector: {matchLabels: {app: web}}
    matchLabelKeys: [version]
    nodeAffinityPolicy: Honor
    nodeTaintsPolicy: Ignore
  - {maxSkew: 1, topologyKey: rack, whenUnsatisfiable: ScheduleAnyway}
  containers: [{name: web, image: "web:1"}]
---
apiVersion: v1
kind: Pod
metadata: {name: mounts}
spec:
  volumes:
  - {name: claim, persistentVolumeClaim: {claimName: data, readOnly: true}}
  - {name: config, configMap: {name: config, defaultMode: 292, items: [{key: a, path: dir/a, mode: 256}]}}
  - {name: secret, secret: {secretName: secret, optional: true, items: [{key: b, path: b}]}}
  - {name: image, image: {reference: "data:1", pullPolicy: Always}}
  - name: scratch
    ephemeral:
      volumeClaimTemplate:
        metadata: {labels: {app: web}}
        spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Gi}}}
  containers:
  - name: web
    image: web:1
    volumeMounts:
    - {name: config, mountPath: /config, subPath: dir, readOnly: true, recursiveReadOnly: Enabled}
    - {name: secret, mountPath: /secret, subPathExpr: $(A), mountPropagation: HostToContainer}
    - {name: image, mountPath: /image}
    volumeDevices: [{name: claim, devicePath: /dev/data}]
---
apiVersion: v1
kind: Pod
metadata: {name: projected}
spec:
  volumes:
  - name: facts
    downwardAPI:
      defaultMode: 420
      items:
      - {path: labels, mode: 256, fieldRef: {fieldPath: metadata.labels}}
      - {path: memory, resourceFieldRef: {containerName: web, resource: limits.memory, divisor: 1Mi}}
  - name: all
    projected:
      defaultMode: 420
      sources:
      - configMap: {name: config, items: [{key: a, path: a}]}
      - secret: {name: secret, items: [{key: b, path: b}]}
      - downwardAPI: {items: [{path: name, fieldRef: {fieldPath: metadata.name}}]}
      - serviceAccountToken: {audience: vault, expirationSeconds: 7200, path: token}
  containers: [{name: web, image: "web:1"}]
---
apiVersion: v1
kind: Pod
metadata: {name: network-volumes}
spec:
  volumes:
  - {name: nfs, nfs: {server: nfs.example.com, path: /export}}
  - {name: csi, csi: {driver: csi.example.com, fsType: ext4, volumeAttributes: {a: b}, nodePublishSecretRef: {name: secret}}}
  - name: iscsi
    iscsi:
      targetPortal: 192.0.2.1:3260
      iqn: iqn.2001-04.com.example:storage
      lun: 2
      initiatorName: iqn.2001-04.com.example:client
      chapAuthSession: true
      secretRef: {name: secret}
  - {name: fc, fc: {targetWWNs: [500a0982991b8dc5], lun: 2}}
  - {name: flex, flexVolume: {driver: example.com/flex, options: {a: b}}}
  containers: [{name: web, image: "web:1"}]
---
apiVersion: v1
kind: Pod
metadata: {name: cloud-volumes}
spec:
  volumes:
  - {name: aws, awsElasticBlockStore: {volumeID: vol-1, partition: 2}}
  - {name: gce, gcePersistentDisk: {pdName: disk, partition: 2}}
  - {name: azure-disk, azureDisk: {diskName: disk, diskURI: "https://example.com/disk.vhd", cachingMode: None, kind: Shared}}
  - {name: azure-file, azureFile: {secretName: secret, shareName: share}}
  - {name: cinder, cinder: {volumeID: vol-1, secretRef: {name: secret}}}
  - {name: vsphere, vsphereVolume: {volumePath: "[store] disk.vmdk"}}
  - {name: portworx, portworxVolume: {volumeID: vol-1}}
  containers: [{name: web, image: "web:1"}]
---
apiVersion: v1
kind: Pod
metadata: {name: removed-volumes}
spec:
  volumes:
  - {name: git, gitRepo: {repository: "https://example.com/a.git", directory: a}}
  - {name: ceph, cephfs: {monitors: ["192.0.2.1:6789"]}}
  - {name: rbd, rbd: {monitors: ["192.0.2.1:6789"], image: disk}}
  - {name: gluster, glusterfs: {endpoints: gluster, path: volume}}
  - {name: flocker, flocker: {datasetName: data}}
  - {name: photon, photonPersistentDisk: {pdID: disk}}
  - {name: quobyte, quobyte: {registry: "example.com:7861", volume: data, tenant: a}}
  - {name: scaleio, scaleIO: {gateway: "https://example.com", system: a, volumeName: data, secretRef: {name: secret}}}
  - {name: storageos, storageos: {volumeName: data, volumeNamespace: default, secretRef: {name: secret}}}
  containers: [{name: web, image: "web:1"}]
---
apiVersion: v1
kind: Pod
metadata: {name: running}
spec:
  nodeName: node-1
  resourceClaims: [{name: gpu, resourceClaimTemplateName: gpu}]
  initContainers: [{name: setup, image: "setup:1"}]
  containers: [{name: web, image: "web:1", resources: {claims: [{name: gpu}]}}, {name: log, image: "log:1"}]
status:
  phase: Running
  qosClass: BestEffort
  observedGeneration: 1
  startTime: &time 2020-01-01T00:00:00Z
  hostIP: 192.0.2.1
  hostIPs: [{ip: 192.0.2.1}]
  podIP: 198.51.100.1
  podIPs: [{ip: 198.51.100.1}, {ip: "2001:db8::1"}]
  resourceClaimStatuses: [{name: gpu, resourceClaimName: running-gpu}]
  conditions:
  - {type: Ready, status: "False", reason: ContainersNotReady, lastTransitionTime: *time, observedGeneration: 1}
  - {type: example.com/ready, status: "True"}
  initContainerStatuses:
  - {name: setup, image: "setup:1", imageID: id, ready: true, restartCount: 0, state: {terminated: {exitCode: 0, reason: Completed}}}
  containerStatuses:
  - name: web
    image: web:1
    imageID: id
    ready: true
    started: true
    restartCount: 0
    state: {running: {startedAt: *time}}
    user: {linux: {uid: 1, gid: 1, supplementalGroups: [2]}}
    allocatedResources: {cpu: "1"}
    allocatedResourcesStatus: [{name: "claim:gpu", resources: [{resourceID: gpu-0, health: Healthy}]}]
  - name: log
    image: log:1
    imageID: id
    ready: false
    restartCount: 3
    state: {waiting: {reason: CrashLoopBackOff}}
    lastState: {terminated: {exitCode: 1, startedAt: *time, finishedAt: *time}}
---
apiVersion: v1
kind: PodTemplate
metadata: {name: template}
template:
  metadata: {labels: {app: web}, annotations: {note: a}}
  spec:
    volumes: [{name: data, emptyDir: {}}]
    containers: [{name: web, image: "web:1", ports: [{containerPort: 80}]}]
