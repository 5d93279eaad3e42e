apiVersion: apps/v1
kind: Deployment
metadata: {name: rolling, annotations: {note: a}}
spec:
  replicas: 3
  minReadySeconds: 5
  progressDeadlineSeconds: 100
  revisionHistoryLimit: 2
  paused: true
  strategy: {type: RollingUpdate, rollingUpdate: {maxSurge: 0, maxUnavailable: 30%}}
  selector: {matchLabels: {app: web}, matchExpressions: [{key: tier, operator: NotIn, values: [db]}]}
  template:
    metadata: {labels: {app: web}}
    spec: {containers: [{name: web, image: "web:1"}]}
status:
  observedGeneration: 1
  replicas: 3
  updatedReplicas: 3
  readyReplicas: 2
  availableReplicas: 2
  unavailableReplicas: 1
  terminatingReplicas: 1
  collisionCount: 1
  conditions: [{type: Available, status: "True", reason: MinimumReplicasAvailable}]
---
apiVersion: apps/v1
kind: Deployment
metadata: {name: recreate}
spec:
  strategy: {type: Recreate}
  selector: {matchLabels: {app: web}}
  template: {metadata: {labels: {app: web}}, spec: {restartPolicy: Always, containers: [{name: web, image: "web:1"}]}}
---
apiVersion: apps/v1
kind: ReplicaSet
metadata: {name: replicas}
spec:
  replicas: 3
  minReadySeconds: 5
  selector: {matchLabels: {app: web}}
  template: {metadata: {labels: {app: web}}, spec: {containers: [{name: web, image: "web:1"}]}}
status:
  observedGeneration: 1
  replicas: 3
  fullyLabeledReplicas: 3
  readyReplicas: 2
  availableReplicas: 2
  terminatingReplicas: 1
  conditions: [{type: ReplicaFailure, status: "True"}]
---
apiVersion: v1
kind: ReplicationController
metadata: {name: replicas}
spec:
  replicas: 3
  minReadySeconds: 5
  selector: {app: web}
  template: {metadata: {labels: {app: web}}, spec: {containers: [{name: web, image: "web:1"}]}}
status:
  observedGeneration: 1
  replicas: 3
  fullyLabeledReplicas: 3
  readyReplicas: 2
  availableReplicas: 2
  conditions: [{type: ReplicaFailure, status: "True"}]
---
apiVersion: apps/v1
kind: DaemonSet
metadata: {name: rolling}
spec:
  minReadySeconds: 5
  revisionHistoryLimit: 2
  updateStrategy: {type: RollingUpdate, rollingUpdate: {maxSurge: 10%, maxUnavailable: 0}}
  selector: {matchLabels: {app: web}}
  template: {metadata: {labels: {app: web}}, spec: {nodeSelector: {disk: ssd}, containers: [{name: web, image: "web:1"}]}}
status:
  observedGeneration: 1
  currentNumberScheduled: 2
  desiredNumberScheduled: 3
  numberMisscheduled: 1
  numberReady: 2
  numberAvailable: 2
  numberUnavailable: 1
  updatedNumberScheduled: 2
  collisionCount: 1
  conditions: [{type: Example, status: "True"}]
---
apiVersion: apps/v1
kind: DaemonSet
metadata: {name: on-delete}
spec:
  updateStrategy: {type: OnDelete}
  selector: {matchLabels: {app: web}}
  template: {metadata: {labels: {app: web}}, spec: {containers: [{name: web, image: "web:1"}]}}
---
apiVersion: apps/v1
kind: StatefulSet
metadata: {name: claims}
spec:
  replicas: 3
  serviceName: db
  minReadySeconds: 5
  revisionHistoryLimit: 2
  podManagementPolicy: Parallel
  ordinals: {start: 2}
  updateStrategy: {type: RollingUpdate, rollingUpdate: {partition: 2}}
  persistentVolumeClaimRetentionPolicy: {whenDeleted: Delete, whenScaled: Retain}
  selector: {matchLabels: {app: db}}
  template:
    metadata: {labels: {app: db}}
    spec: {containers: [{name: db, image: "db:1", volumeMounts: [{name: data, mountPath: /data}]}]}
  volumeClaimTemplates:
  - metadata: {name: data}
    spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Gi}}}
status:
  observedGeneration: 1
  replicas: 3
  readyReplicas: 2
  availableReplicas: 2
  currentReplicas: 2
  updatedReplicas: 1
  currentRevision: claims-1
  collisionCount: 1
  conditions: [{type: Example, status: "True"}]
---
apiVersion: apps/v1
kind: StatefulSet
metadata: {name: on-delete}
spec:
  updateStrategy: {type: OnDelete}
  selector: {matchLabels: {app: db}}
  template: {metadata: {labels: {app: db}}, spec: {containers: [{name: db, image: "db:1"}]}}
---
apiVersion: apps/v1
kind: ControllerRevision
metadata: {name: revision}
revision: 2
data: {spec: {template: {metadata: {labels: {app: db}}}}}
---
apiVersion: batch/v1
kind: Job
metadata: {name: indexed}
spec:
  completionMode: Indexed
  completions: 5
  parallelism: 5
  backoffLimitPerIndex: 2
  maxFailedIndexes: 2
  activeDeadlineSeconds: 600
  ttlSecondsAfterFinished: 60
  podReplacementPolicy: Failed
  managedBy: example.com/controller
  successPolicy: {rules: [{succeededIndexes: "0,2-3", succeededCount: 2}]}
  podFailurePolicy:
    rules:
    - {action: FailIndex, onExitCodes: {containerName: job, operator: In, values: [1, 42]}}
    - {action: Ignore, onPodConditions: [{type: DisruptionTarget, status: "True"}]}
  template: {spec: {restartPolicy: Never, containers: [{name: job, image: "job:1"}]}}
status:
  startTime: 2020-01-01T00:00:00Z
  active: 2
  ready: 1
  terminating: 1
  succeeded: 2
  failed: 3
  completedIndexes: 0-1
  failedIndexes: "4"
  uncountedTerminatedPods: {succeeded: [a], failed: [b]}
  conditions: [{type: FailureTarget, status: "True"}]
---
apiVersion: batch/v1
kind: Job
metadata: {name: complete}
spec:
  backoffLimit: 2
  manualSelector: true
  selector: {matchLabels: {app: job}}
  template: {metadata: {labels: {app: job}}, spec: {restartPolicy: OnFailure, containers: [{name: job, image: "job:1"}]}}
status:
  startTime: 2020-01-01T00:00:00Z
  completionTime: 2020-01-01T00:01:00Z
  succeeded: 1
  conditions:
  - {type: SuccessCriteriaMet, status: "True"}
  - {type: Complete, status: "True", lastProbeTime: 2020-01-01T00:01:00Z, lastTransitionTime: 2020-01-01T00:01:00Z}
---
apiVersion: batch/v1
kind: Job
metadata: {name: suspended}
spec:
  suspend: true
  parallelism: 2
  template: {spec: {restartPolicy: Never, nodeSelector: {disk: ssd}, containers: [{name: job, image: "job:1"}]}}
status:
  conditions: [{type: Suspended, status: "True"}]
---
apiVersion: batch/v1
kind: CronJob
metadata: {name: nightly}
spec:
  schedule: 0 3 * * *
  timeZone: Etc/UTC
  concurrencyPolicy: Forbid
  startingDeadlineSeconds: 60
  successfulJobsHistoryLimit: 2
  failedJobsHistoryLimit: 2
  suspend: true
  jobTemplate:
    metadata: {labels: {app: job}}
    spec:
      completions: 2
      template: {spec: {restartPolicy: Never, containers: [{name: job, image: "job:1"}]}}
status:
  active: [{kind: Job, name: nightly-1}]
  lastScheduleTime: 2020-01-01T03:00:00Z
---
apiVersion: autoscaling/v2
kind: HorizontalPodAutoscaler
metadata: {name: metrics}
spec:
  scaleTargetRef: {apiVersion: apps/v1, kind: Deployment, name: web}
  minReplicas: 2
  maxReplicas: 5
  metrics:
  - {type: Resource, resource: {name: cpu, target: {type: Utilization, averageUtilization: 60}}}
  - {type: ContainerResource, containerResource: {name: memory, container: web, target: {type: AverageValue, averageValue: 1Gi}}}
  - {type: Pods, pods: {metric: {name: requests}, target: {type: AverageValue, averageValue: "10"}}}
  - type: Object
    object: {describedObject: {apiVersion: v1, kind: Service, name: web}, metric: {name: hits}, target: {type: Value, value: "10"}}
  - {type: External, external: {metric: {name: queue, selector: {matchLabels: {a: b}}}, target: {type: Value, value: "10"}}}
status:
  currentReplicas: 2
  desiredReplicas: 3
  currentMetrics: [{type: Resource, resource: {name: cpu, current: {averageUtilization: 90, averageValue: 900m}}}]
  conditions: [{type: AbleToScale, status: "True"}]
---
apiVersion: autoscaling/v2
kind: HorizontalPodAutoscaler
metadata: {name: behavior}
spec:
  scaleTargetRef: {apiVersion: apps/v1, kind: Deployment, name: web}
  maxReplicas: 5
  behavior:
    scaleUp: {stabilizationWindowSeconds: 10, selectPolicy: Min, tolerance: 50m, policies: [{type: Pods, value: 2, periodSeconds: 30}]}
    scaleDown: {policies: [{type: Percent, value: 50, periodSeconds: 60}]}
---
apiVersion: autoscaling/v1
kind: HorizontalPodAutoscaler
metadata: {name: first-version}
spec:
  scaleTargetRef: {apiVersion: apps/v1, kind: Deployment, name: web}
  minReplicas: 2
  maxReplicas: 5
  targetCPUUtilizationPercentage: 60
status: {currentReplicas: 2, desiredReplicas: 3, currentCPUUtilizationPercentage: 90}
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata: {name: available}
spec: {minAvailable: 2, unhealthyPodEvictionPolicy: AlwaysAllow, selector: {matchLabels: {app: web}}}
status:
  observedGeneration: 1
  currentHealthy: 3
  desiredHealthy: 2
  disruptionsAllowed: 1
  expectedPods: 3
  disruptedPods: {web-1: 2020-01-01T00:00:00Z}
  conditions: [{type: DisruptionAllowed, status: "True", reason: SufficientPods, message: "", lastTransitionTime: 2020-01-01T00:00:00Z}]
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata: {name: unavailable}
spec: {maxUnavailable: 10%}
