/** The conformance tests that `deno task conformance` checks, by their published names, each with its check's key. */
export const behaviours: readonly (readonly [name: string, check: string])[] = [
  ["[sig-api-machinery] API priority and fairness should support FlowSchema API operations", "flowschemas"],
  [
    "[sig-api-machinery] API priority and fairness should support PriorityLevelConfiguration API operations",
    "prioritylevels",
  ],
  [
    "[sig-api-machinery] AdmissionWebhook [Privileged:ClusterAdmin] listing mutating webhooks should work",
    "mutating webhooks listed",
  ],
  [
    "[sig-api-machinery] AdmissionWebhook [Privileged:ClusterAdmin] listing validating webhooks should work",
    "validating webhooks listed",
  ],
  [
    "[sig-api-machinery] AdmissionWebhook [Privileged:ClusterAdmin] patching/updating a mutating webhook should work",
    "mutating webhook changed",
  ],
  [
    "[sig-api-machinery] AdmissionWebhook [Privileged:ClusterAdmin] patching/updating a validating webhook should work",
    "validating webhook changed",
  ],
  [
    "[sig-api-machinery] AdmissionWebhook [Privileged:ClusterAdmin] should be able to deny attaching pod",
    "webhook denies attaching",
  ],
  [
    "[sig-api-machinery] AdmissionWebhook [Privileged:ClusterAdmin] should be able to deny custom resource creation, update and deletion",
    "webhook denies custom resources",
  ],
  [
    "[sig-api-machinery] AdmissionWebhook [Privileged:ClusterAdmin] should be able to deny pod and configmap creation",
    "webhook denies pods and configmaps",
  ],
  [
    "[sig-api-machinery] AdmissionWebhook [Privileged:ClusterAdmin] should deny crd creation",
    "webhook denies definitions",
  ],
  ["[sig-api-machinery] AdmissionWebhook [Privileged:ClusterAdmin] should honor timeout", "webhook in time"],
  [
    "[sig-api-machinery] AdmissionWebhook [Privileged:ClusterAdmin] should mutate configmap",
    "webhook changes configmaps",
  ],
  [
    "[sig-api-machinery] AdmissionWebhook [Privileged:ClusterAdmin] should mutate custom resource",
    "webhook changes custom resources",
  ],
  [
    "[sig-api-machinery] AdmissionWebhook [Privileged:ClusterAdmin] should mutate custom resource with different stored version",
    "webhook changes another stored version",
  ],
  [
    "[sig-api-machinery] AdmissionWebhook [Privileged:ClusterAdmin] should mutate custom resource with pruning",
    "webhook changes are pruned",
  ],
  [
    "[sig-api-machinery] AdmissionWebhook [Privileged:ClusterAdmin] should mutate everything except 'skip-me' configmaps",
    "webhook conditions skip",
  ],
  [
    "[sig-api-machinery] AdmissionWebhook [Privileged:ClusterAdmin] should mutate pod and apply defaults after mutation",
    "webhook changes pods",
  ],
  [
    "[sig-api-machinery] AdmissionWebhook [Privileged:ClusterAdmin] should not be able to mutate or prevent deletion of webhook configuration objects",
    "webhook configurations are not webhooks' business",
  ],
  [
    "[sig-api-machinery] AdmissionWebhook [Privileged:ClusterAdmin] should unconditionally reject operations on fail closed webhook",
    "webhook fails closed",
  ],
  [
    "[sig-api-machinery] CustomResourceConversionWebhook [Privileged:ClusterAdmin] should be able to convert a non homogeneous list of CRs",
    "lists of two versions converted",
  ],
  [
    "[sig-api-machinery] CustomResourceConversionWebhook [Privileged:ClusterAdmin] should be able to convert from CR v1 to CR v2",
    "custom resources converted",
  ],
  [
    "[sig-api-machinery] AdmissionWebhook [Privileged:ClusterAdmin] should be able to create and update mutating webhook configurations with match conditions",
    "mutating match conditions",
  ],
  [
    "[sig-api-machinery] AdmissionWebhook [Privileged:ClusterAdmin] should be able to create and update validating webhook configurations with match conditions",
    "validating match conditions",
  ],
  [
    "[sig-api-machinery] AdmissionWebhook [Privileged:ClusterAdmin] should include webhook resources in discovery documents",
    "webhooks discovered",
  ],
  [
    "[sig-api-machinery] AdmissionWebhook [Privileged:ClusterAdmin] should reject mutating webhook configurations with invalid match conditions",
    "mutating conditions refused",
  ],
  [
    "[sig-api-machinery] AdmissionWebhook [Privileged:ClusterAdmin] should reject validating webhook configurations with invalid match conditions",
    "validating conditions refused",
  ],
  ["[sig-api-machinery] AggregatedDiscovery should support aggregated discovery interface", "aggregated discovery"],
  [
    "[sig-api-machinery] AggregatedDiscovery should support aggregated discovery interface for CRDs",
    "aggregated discovery of definitions",
  ],
  [
    "[sig-api-machinery] AggregatedDiscovery should support raw aggregated discovery endpoint Accept headers",
    "aggregated discovery",
  ],
  [
    "[sig-api-machinery] AggregatedDiscovery should support raw aggregated discovery request for CRDs",
    "aggregated discovery of definitions",
  ],
  [
    "[sig-api-machinery] CustomResourceDefinition Watch [Privileged:ClusterAdmin] CustomResourceDefinition Watch watch on custom resource definition objects",
    "watch of definitions",
  ],
  [
    "[sig-api-machinery] CustomResourceDefinition resources [Privileged:ClusterAdmin] Simple CustomResourceDefinition creating/deleting custom resource definition objects works",
    "definition lifecycle",
  ],
  [
    "[sig-api-machinery] CustomResourceDefinition resources [Privileged:ClusterAdmin] Simple CustomResourceDefinition getting/updating/patching custom resource definition status sub-resource works",
    "definition lifecycle",
  ],
  [
    "[sig-api-machinery] CustomResourceDefinition resources [Privileged:ClusterAdmin] Simple CustomResourceDefinition listing custom resource definition objects works",
    "definitions listed",
  ],
  [
    "[sig-api-machinery] CustomResourceDefinition resources [Privileged:ClusterAdmin] custom resource defaulting for requests and from storage works",
    "defaults of definitions",
  ],
  [
    "[sig-api-machinery] CustomResourceDefinition resources [Privileged:ClusterAdmin] should include custom resource definition resources in discovery documents",
    "definitions discovered",
  ],
  [
    "[sig-api-machinery] CustomResourceFieldSelectors [Privileged:ClusterAdmin] CustomResourceFieldSelectors MUST list and watch custom resources matching the field selector",
    "fields of custom resources selected",
  ],
  [
    "[sig-api-machinery] CustomResourcePublishOpenAPI [Privileged:ClusterAdmin] removes definition from spec when one version gets changed to not be served",
    "published no more",
  ],
  [
    "[sig-api-machinery] CustomResourcePublishOpenAPI [Privileged:ClusterAdmin] updates the published spec when one version gets renamed",
    "published under a new name",
  ],
  [
    "[sig-api-machinery] CustomResourcePublishOpenAPI [Privileged:ClusterAdmin] works for CRD preserving unknown fields at the schema root",
    "published preserving the root",
  ],
  [
    "[sig-api-machinery] CustomResourcePublishOpenAPI [Privileged:ClusterAdmin] works for CRD preserving unknown fields in an embedded object",
    "published preserving a field",
  ],
  [
    "[sig-api-machinery] CustomResourcePublishOpenAPI [Privileged:ClusterAdmin] works for CRD with validation schema",
    "published with a schema",
  ],
  [
    "[sig-api-machinery] CustomResourcePublishOpenAPI [Privileged:ClusterAdmin] works for CRD without validation schema",
    "published without a schema",
  ],
  [
    "[sig-api-machinery] CustomResourcePublishOpenAPI [Privileged:ClusterAdmin] works for multiple CRDs of different groups",
    "published in several groups",
  ],
  [
    "[sig-api-machinery] CustomResourcePublishOpenAPI [Privileged:ClusterAdmin] works for multiple CRDs of same group and version but different kinds",
    "published as several kinds",
  ],
  [
    "[sig-api-machinery] CustomResourcePublishOpenAPI [Privileged:ClusterAdmin] works for multiple CRDs of same group but different versions",
    "published in several versions",
  ],
  [
    "[sig-api-machinery] Discovery should locate the groupVersion and a resource within each APIGroup",
    "discovery of groups",
  ],
  ["[sig-api-machinery] Discovery should validate PreferredVersion for each APIGroup", "discovery of groups"],
  [
    "[sig-api-machinery] FieldValidation should create/apply a CR with unknown fields for CRD with no validation schema",
    "unknown fields without a schema",
  ],
  [
    "[sig-api-machinery] FieldValidation should create/apply a valid CR for CRD with validation schema",
    "valid custom resource",
  ],
  [
    "[sig-api-machinery] FieldValidation should create/apply an invalid CR with extra properties for CRD with validation schema",
    "unknown field of a custom resource",
  ],
  [
    "[sig-api-machinery] FieldValidation should detect duplicates in a CR when preserving unknown fields",
    "duplicate field of a custom resource",
  ],
  [
    "[sig-api-machinery] FieldValidation should detect unknown and duplicate fields of a typed object",
    "unknown and duplicate fields",
  ],
  [
    "[sig-api-machinery] FieldValidation should detect unknown metadata fields in both the root and embedded object of a CR",
    "unknown metadata of a custom resource",
  ],
  ["[sig-api-machinery] FieldValidation should detect unknown metadata fields of a typed object", "unknown metadata"],
  [
    "[sig-api-machinery] Garbage collector should delete RS created by deployment when not orphaning",
    "sets go with their deployment",
  ],
  [
    "[sig-api-machinery] Garbage collector should delete pods created by rc when not orphaning",
    "pods go with their controller",
  ],
  [
    "[sig-api-machinery] Garbage collector should keep the rc around until all its pods are deleted if the deleteOptions says so [Serial]",
    "controller waits for its pods",
  ],
  ["[sig-api-machinery] Garbage collector should not be blocked by dependency circle", "a circle of dependents"],
  [
    "[sig-api-machinery] Garbage collector should not delete dependents that have both valid owner and owner that's waiting for dependents to be deleted [Serial]",
    "dependents with a second owner",
  ],
  [
    "[sig-api-machinery] Garbage collector should orphan RS created by deployment when deleteOptions.PropagationPolicy is Orphan",
    "sets orphaned by their deployment",
  ],
  [
    "[sig-api-machinery] Garbage collector should orphan pods created by rc if delete options say so [Serial]",
    "pods orphaned by their controller",
  ],
  [
    "[sig-api-machinery] MutatingAdmissionPolicy [Privileged:ClusterAdmin] should mutate a Deployment",
    "deployment mutated",
  ],
  [
    "[sig-api-machinery] MutatingAdmissionPolicy [Privileged:ClusterAdmin] should mutate a Deployment with annotations",
    "annotations of a deployment mutated",
  ],
  [
    "[sig-api-machinery] MutatingAdmissionPolicy [Privileged:ClusterAdmin] should support MutatingAdmissionPolicy API operations",
    "mutatingPolicies",
  ],
  [
    "[sig-api-machinery] MutatingAdmissionPolicy [Privileged:ClusterAdmin] should support MutatingAdmissionPolicyBinding API operations",
    "mutatingPolicyBindings",
  ],
  ["[sig-api-machinery] Namespaces [Serial] should apply a finalizer to a Namespace", "namespace finalizer"],
  ["[sig-api-machinery] Namespaces [Serial] should apply an update to a Namespace", "namespace update"],
  ["[sig-api-machinery] Namespaces [Serial] should apply changes to a namespace status", "namespace status"],
  [
    "[sig-api-machinery] Namespaces [Serial] should ensure that all pods are removed when a namespace is deleted",
    "pods go with their namespace",
  ],
  [
    "[sig-api-machinery] Namespaces [Serial] should ensure that all services are removed when a namespace is deleted",
    "services go with their namespace",
  ],
  ["[sig-api-machinery] Namespaces [Serial] should patch a Namespace", "namespace patch"],
  [
    "[sig-api-machinery] OrderedNamespaceDeletion namespace deletion should delete pod first",
    "pods go before the rest",
  ],
  ["[sig-api-machinery] ResourceQuota should apply changes to a resourcequota status", "resourcequotas/status"],
  ["[sig-api-machinery] ResourceQuota should be able to update and delete ResourceQuota.", "quota update"],
  [
    "[sig-api-machinery] ResourceQuota should create a ResourceQuota and capture the life of a configMap.",
    "quota of configmaps",
  ],
  ["[sig-api-machinery] ResourceQuota should create a ResourceQuota and capture the life of a pod.", "quota of pods"],
  [
    "[sig-api-machinery] ResourceQuota should create a ResourceQuota and capture the life of a replica set.",
    "quota of replicasets",
  ],
  [
    "[sig-api-machinery] ResourceQuota should create a ResourceQuota and capture the life of a replication controller.",
    "quota of replicationcontrollers",
  ],
  [
    "[sig-api-machinery] ResourceQuota should create a ResourceQuota and capture the life of a secret.",
    "quota of secrets",
  ],
  [
    "[sig-api-machinery] ResourceQuota should create a ResourceQuota and capture the life of a service.",
    "quota of services",
  ],
  [
    "[sig-api-machinery] ResourceQuota should create a ResourceQuota and ensure its status is promptly calculated.",
    "quota status",
  ],
  ["[sig-api-machinery] ResourceQuota should manage the lifecycle of a ResourceQuota", "quotas"],
  ["[sig-api-machinery] ResourceQuota should verify ResourceQuota with best effort scope.", "quota of best effort"],
  ["[sig-api-machinery] ResourceQuota should verify ResourceQuota with terminating scopes.", "quota of terminating"],
  [
    "[sig-api-machinery] Servers with support for API chunking should return chunks of results for list calls",
    "chunks",
  ],
  [
    "[sig-api-machinery] Servers with support for API chunking should support continue listing from the last key if the original version has been compacted away, though the list is inconsistent [Slow]",
    "chunks after compaction",
  ],
  [
    "[sig-api-machinery] Servers with support for Table transformation should return a 406 for a backend which does not implement metadata",
    "table 406",
  ],
  [
    "[sig-api-machinery] ValidatingAdmissionPolicy [Privileged:ClusterAdmin] should allow expressions to refer variables.",
    "policy with variables",
  ],
  [
    "[sig-api-machinery] ValidatingAdmissionPolicy [Privileged:ClusterAdmin] should support ValidatingAdmissionPolicy API operations",
    "policies",
  ],
  [
    "[sig-api-machinery] ValidatingAdmissionPolicy [Privileged:ClusterAdmin] should support ValidatingAdmissionPolicyBinding API operations",
    "policyBindings",
  ],
  [
    "[sig-api-machinery] ValidatingAdmissionPolicy [Privileged:ClusterAdmin] should validate against a Deployment",
    "policy on deployments",
  ],
  [
    "[sig-api-machinery] Watchers should be able to restart watching from the last resource version observed by the previous watch",
    "watch restarted",
  ],
  [
    "[sig-api-machinery] Watchers should be able to start watching from a specific resource version",
    "watch from a version",
  ],
  [
    "[sig-api-machinery] Watchers should observe add, update, and delete watch notifications on configmaps",
    "watch by label",
  ],
  [
    "[sig-api-machinery] Watchers should observe an object deletion if it stops meeting the requirements of the selector",
    "watch left by the selector",
  ],
  ["[sig-api-machinery] Watchers should receive events on concurrent watches in same order", "concurrent watches"],
  ["[sig-api-machinery] server version should find the server version", "version"],
  ["[sig-apps] ControllerRevision [Serial] should manage the lifecycle of a ControllerRevision", "controllerrevisions"],
  ["[sig-apps] CronJob should support CronJob API operations", "cronjobs"],
  ["[sig-apps] Daemon set [Serial] should retry creating failed daemon pods", "daemon failed"],
  ["[sig-apps] Daemon set [Serial] should rollback without unnecessary restarts", "daemon rolls back"],
  ["[sig-apps] Daemon set [Serial] should run and stop complex daemon", "daemon selects nodes"],
  ["[sig-apps] Daemon set [Serial] should run and stop simple daemon", "daemon replaced"],
  [
    "[sig-apps] Daemon set [Serial] should update pod when spec was updated and update strategy is RollingUpdate",
    "daemon rolls",
  ],
  ["[sig-apps] Deployment RecreateDeployment should delete old pods and create new ones", "deployment recreates"],
  ["[sig-apps] Deployment RollingUpdateDeployment should delete old pods and create new ones", "deployment rolls"],
  ["[sig-apps] Deployment deployment should delete old replica sets", "deployment history"],
  ["[sig-apps] Deployment deployment should support proportional scaling", "deployment in proportion"],
  ["[sig-apps] Deployment deployment should support rollover", "deployment rolls over"],
  ["[sig-apps] DisruptionController should block an eviction until the PDB is updated to allow it", "eviction blocked"],
  ["[sig-apps] Job should adopt matching orphans and release non-matching pods", "job adoption"],
  ["[sig-apps] Job should delete a job", "job deleted"],
  [
    "[sig-apps] ReplicationController should surface a failure condition on a common issue like exceeded quota",
    "replica failure",
  ],
  [
    "[sig-apps] StatefulSet Basic StatefulSet functionality [StatefulSetBasic] Burst scaling should run to completion even with unhealthy pods [Slow]",
    "statefulset in a burst",
  ],
  [
    "[sig-apps] StatefulSet Basic StatefulSet functionality [StatefulSetBasic] Scaling should happen in predictable order and halt if any stateful pod is unhealthy [Slow]",
    "statefulset in order",
  ],
  [
    "[sig-apps] StatefulSet Basic StatefulSet functionality [StatefulSetBasic] Should recreate evicted statefulset",
    "statefulset pod failed",
  ],
  [
    "[sig-apps] StatefulSet Basic StatefulSet functionality [StatefulSetBasic] should perform canary updates and phased rolling updates of template modifications",
    "statefulset canary",
  ],
  [
    "[sig-apps] StatefulSet Basic StatefulSet functionality [StatefulSetBasic] should perform rolling updates and roll backs of template modifications",
    "statefulset rolls back",
  ],
  [
    "[sig-apps] DisruptionController Listing PodDisruptionBudgets for all namespaces should list and delete a collection of PodDisruptionBudgets",
    "disruptionbudgets",
  ],
  ["[sig-apps] DisruptionController should create a PodDisruptionBudget", "disruptionbudgets"],
  ["[sig-apps] DisruptionController should observe PodDisruptionBudget status updated", "budget status observed"],
  ["[sig-apps] DisruptionController should update/patch PodDisruptionBudget status", "budget status written"],
  ["[sig-apps] Deployment Deployment should have a working scale subresource", "deployment scale"],
  [
    "[sig-apps] Job should allow to use the pod failure policy on exit code to fail the job early",
    "job fails by exit code",
  ],
  [
    "[sig-apps] Job should create pods for an Indexed job with completion indexes and specified hostname",
    "job indexes",
  ],
  [
    "[sig-apps] Job should execute all indexes despite some failing when using backoffLimitPerIndex",
    "job limit per index",
  ],
  [
    "[sig-apps] Job should mark indexes as failed when the FailIndex action is matched in podFailurePolicy",
    "job fails an index",
  ],
  [
    "[sig-apps] Job should terminate job execution when the number of failed indexes exceeds maxFailedIndexes",
    "job too many failed indexes",
  ],
  ["[sig-apps] Job with successPolicy should succeeded when all indexes succeeded", "job succeeds by all"],
  [
    "[sig-apps] Job with successPolicy succeededCount rule should succeeded even when some indexes remain pending",
    "job succeeds by count",
  ],
  [
    "[sig-apps] Job with successPolicy succeededIndexes rule should succeeded even when some indexes remain pending",
    "job succeeds by index",
  ],
  ["[sig-apps] ReplicaSet Replicaset should have a working scale subresource", "replicaset scale"],
  [
    "[sig-apps] ReplicaSet should adopt matching pods on creation and release no longer matching pods",
    "replicaset adoption",
  ],
  ["[sig-apps] ReplicationController should adopt matching pods on creation", "replicationcontroller adoption"],
  [
    "[sig-apps] ReplicationController should get and update a ReplicationController scale",
    "replicationcontroller scale",
  ],
  ["[sig-apps] ReplicationController should release no longer matching pods", "replicationcontroller adoption"],
  [
    "[sig-apps] StatefulSet Basic StatefulSet functionality [StatefulSetBasic] should have a working scale subresource",
    "statefulset scale",
  ],
  ["[sig-architecture] Conformance Tests should have at least two untainted nodes", "two nodes"],
  ["[sig-auth] Certificates API [Privileged:ClusterAdmin] should support CSR API operations", "signingrequests"],
  [
    "[sig-auth] ServiceAccounts ServiceAccountIssuerDiscovery should support OIDC discovery of service account issuer",
    "issuer discovery",
  ],
  ["[sig-auth] ServiceAccounts should allow opting out of API token automount", "automount of the token"],
  [
    "[sig-auth] ServiceAccounts should create a serviceAccountToken and ensure a successful TokenReview",
    "token review",
  ],
  ["[sig-auth] ServiceAccounts should guarantee kube-root-ca.crt exist in any namespace", "root certificate"],
  ["[sig-auth] ServiceAccounts should run through the lifecycle of a ServiceAccount", "serviceaccounts"],
  ["[sig-auth] ServiceAccounts should update a ServiceAccount", "serviceaccount update"],
  ["[sig-auth] SubjectReview should support SubjectReview API operations", "subject reviews"],
  [
    "[sig-cli] Kubectl client Kubectl api-versions should check if v1 is in available api versions",
    "kubectl api-versions",
  ],
  [
    "[sig-cli] Kubectl client Kubectl cluster-info should check if Kubernetes control plane services is included in cluster-info",
    "kubectl cluster-info",
  ],
  [
    "[sig-cli] Kubectl client Kubectl diff should check if kubectl diff finds a difference for Deployments",
    "kubectl diff",
  ],
  ["[sig-cli] Kubectl client Kubectl version should check is all data is printed", "kubectl version"],
  ["[sig-cli] Kubectl client Proxy server should support --unix-socket=/path", "kubectl proxy on a socket"],
  ["[sig-cli] Kubectl client Proxy server should support proxy with --port 0", "kubectl proxy"],
  ["[sig-instrumentation] Events API should delete a collection of events", "new events as a collection"],
  [
    "[sig-instrumentation] Events API should ensure that an event can be fetched, patched, deleted, and listed",
    "new events",
  ],
  ["[sig-instrumentation] Events should delete a collection of events", "events"],
  ["[sig-instrumentation] Events should manage the lifecycle of an event", "events"],
  ["[sig-network] API Server should have Endpoints and EndpointSlices pointing to API Server", "apiserver endpoints"],
  ["[sig-network] API Server should provide secure master service", "kubernetes service"],
  [
    "[sig-network] EndpointSlice should create and delete EndpointSlices for a Service with a selector that matches no pods",
    "slices of a service without pods",
  ],
  ["[sig-network] EndpointSlice should support creating EndpointSlice API operations", "endpointslices"],
  [
    "[sig-network] EndpointSliceMirroring should mirror a custom Endpoints resource through create update and delete",
    "mirrored endpoints",
  ],
  ["[sig-network] Endpoints should test the lifecycle of an Endpoint", "endpoints"],
  [
    "[sig-network] EndpointsController should create and delete Endpoints for a Service with a selector that matches no pods",
    "endpoints of a service without pods",
  ],
  ["[sig-network] Ingress API should support creating Ingress API operations", "ingresses"],
  ["[sig-network] IngressClass API should support creating IngressClass API operations", "ingressclasses"],
  ["[sig-network] ServiceCIDR and IPAddress API should support IPAddress API operations", "ip addresses"],
  ["[sig-network] ServiceCIDR and IPAddress API should support ServiceCIDR API operations", "servicecidrs"],
  ["[sig-network] Services should complete a service status lifecycle", "services"],
  ["[sig-network] Services should delete a collection of services", "services"],
  ["[sig-network] Services should find a service from listing all namespaces", "services of all namespaces"],
  ["[sig-node] ConfigMap should fail to create ConfigMap with empty key", "configmaps empty key"],
  ["[sig-node] ConfigMap should run through a ConfigMap lifecycle", "configmaps"],
  ["[sig-node] ConfigMap should update ConfigMap successfully [NodeConformance]", "configmaps"],
  ["[sig-node] Lease lease API should be available", "leases"],
  ["[sig-node] Node Lifecycle should run through the lifecycle of a node", "node lifecycle"],
  ["[sig-node] PodTemplates should delete a collection of pod templates", "podtemplates"],
  ["[sig-node] PodTemplates should replace a pod template", "podtemplates"],
  ["[sig-node] PodTemplates should run the lifecycle of PodTemplates", "podtemplates"],
  [
    "[sig-node] Pods Extended (pod generation) Pod Generation custom-set generation on new pods and graceful delete",
    "pod generation",
  ],
  [
    "[sig-node] Pods Extended (pod generation) Pod Generation pod generation should start at 1 and increment per update [MinimumKubeletVersion:1.34]",
    "pod generation counts changes",
  ],
  [
    "[sig-node] Pods Extended Pods Set QOS Class should be set on Pods with matching resource requests and limits for memory and cpu",
    "pod quality of service",
  ],
  ["[sig-node] Pods should allow activeDeadlineSeconds to be updated [NodeConformance]", "active deadline"],
  ["[sig-node] Pods should delete a collection of pods", "pods collection"],
  ["[sig-node] Pods should patch a pod status", "pod status"],
  [
    "[sig-node] RuntimeClass should reject a Pod requesting a deleted RuntimeClass [NodeConformance]",
    "unknown runtime class",
  ],
  [
    "[sig-node] RuntimeClass should reject a Pod requesting a non-existent RuntimeClass [NodeConformance]",
    "unknown runtime class",
  ],
  ["[sig-node] RuntimeClass should support RuntimeClasses API operations", "runtimeclasses"],
  ["[sig-node] Secrets should fail to create secret due to empty secret key", "secrets empty key"],
  ["[sig-node] Secrets should patch a secret", "secrets"],
  ["[sig-node] Sysctls [LinuxOnly] [NodeConformance] should reject invalid sysctls", "invalid sysctls"],
  ["[sig-node] [DRA] CRUD Tests resource.k8s.io/v1 DeviceClass", "deviceclasses"],
  ["[sig-node] [DRA] CRUD Tests resource.k8s.io/v1 ResourceClaim", "resourceclaims"],
  ["[sig-node] [DRA] CRUD Tests resource.k8s.io/v1 ResourceClaimTemplate", "resourceclaimtemplates"],
  ["[sig-node] [DRA] CRUD Tests resource.k8s.io/v1 ResourceSlice", "resourceslices"],
  [
    "[sig-scheduling] LimitRange should create a LimitRange with defaults and ensure pod has those defaults applied.",
    "limit range defaults",
  ],
  ["[sig-scheduling] LimitRange should list, patch and delete a LimitRange by collection", "limitranges"],
  [
    "[sig-scheduling] SchedulerPreemption [Serial] PriorityClass endpoints verify PriorityClass endpoints can be operated with different HTTP methods",
    "priorityclasses",
  ],
  ["[sig-storage] CSIInlineVolumes should run through the lifecycle of a CSIDriver", "csidrivers"],
  ["[sig-storage] CSIInlineVolumes should support CSIVolumeSource in Pod API", "csi volumes of pods"],
  ["[sig-storage] CSINodes CSI Conformance should run through the lifecycle of a csinode", "csinodes"],
  ["[sig-storage] CSIStorageCapacity should support CSIStorageCapacities API operations", "csistoragecapacities"],
  ["[sig-storage] ConfigMap should be immutable if `immutable` field is set", "configmaps immutable"],
  ["[sig-storage] PersistentVolumes CSI Conformance should apply changes to a pv/pvc status", "volumes and claims"],
  [
    "[sig-storage] PersistentVolumes CSI Conformance should run through the lifecycle of a PV and a PVC",
    "volumes and claims",
  ],
  ["[sig-storage] Secrets should be immutable if `immutable` field is set", "secrets immutable"],
  ["[sig-storage] StorageClasses CSI Conformance should run through the lifecycle of a StorageClass", "storageclasses"],
  [
    "[sig-storage] VolumeAttachment Conformance should apply changes to a volumeattachment status",
    "volumeattachments",
  ],
  [
    "[sig-storage] VolumeAttachment Conformance should run through the lifecycle of a VolumeAttachment",
    "volumeattachments",
  ],
  [
    "[sig-storage] VolumeAttributesClass [FeatureGate:VolumeAttributesClass] should run through the lifecycle of a VolumeAttributesClass",
    "volumeattributesclasses",
  ],
  ["[sig-apps] CronJob should not schedule jobs when suspended", "jobs when suspended"],
  ["[sig-apps] CronJob should not schedule new jobs when ForbidConcurrent", "when ForbidConcurrent"],
  ["[sig-apps] CronJob should replace jobs when ReplaceConcurrent", "when ReplaceConcurrent"],
  ["[sig-apps] CronJob should schedule multiple jobs concurrently", "multiple jobs concurrently"],
  ["[sig-apps] Daemon set should list and delete a collection of DaemonSets", "collection of DaemonSets"],
  ["[sig-apps] Daemon set should verify changes to a daemon set status", "daemon set status"],
  ["[sig-apps] Deployment should run the lifecycle of a Deployment", "lifecycle of a Deployment"],
  ["[sig-apps] Deployment should validate Deployment Status endpoints", "Deployment Status endpoints"],
  ["[sig-apps] Job should apply changes to a job status", "changes to a job status"],
  ["[sig-apps] Job should manage the lifecycle of a job", "manage the lifecycle of a job"],
  ["[sig-apps] ReplicaSet Replace and Patch tests", "ReplicaSet Replace and Patch"],
  ["[sig-apps] ReplicaSet should list and delete a collection of ReplicaSets", "collection of ReplicaSets"],
  ["[sig-apps] ReplicaSet should validate Replicaset Status endpoints", "Replicaset Status endpoints"],
  [
    "[sig-apps] ReplicationController should test the lifecycle of a ReplicationController",
    "lifecycle of a ReplicationController",
  ],
  [
    "[sig-apps] StatefulSet Basic StatefulSet functionality should list, patch and delete a collection of StatefulSets",
    "collection of StatefulSets",
  ],
  [
    "[sig-apps] StatefulSet Basic StatefulSet functionality should validate Statefulset Status endpoints",
    "Statefulset Status endpoints",
  ],
  [
    "[sig-cli] Kubectl client Kubectl describe should check if kubectl describe prints relevant information for rc and pods",
    "Kubectl describe",
  ],
  ["[sig-cli] Kubectl client Kubectl expose should create services for rc", "Kubectl expose"],
  ["[sig-cli] Kubectl client Kubectl label should update the label on a resource", "Kubectl label"],
  ["[sig-cli] Kubectl client Kubectl patch should add annotations for pods in rc", "Kubectl patch"],
  ["[sig-cli] Kubectl client Kubectl replace should update a single-container pod's image", "Kubectl replace"],
  [
    "[sig-cli] Kubectl client Kubectl run pod should create a pod from an image when restart is Never",
    "Kubectl run pod",
  ],
  [
    "[sig-cli] Kubectl client Kubectl server-side dry-run should check if kubectl can dry-run update Pods",
    "Kubectl server-side dry-run",
  ],
  [
    "[sig-cli] Kubectl client Update Demo should create and stop a replication controller",
    "create and stop a replication controller",
  ],
  ["[sig-cli] Kubectl client Update Demo should scale a replication controller", "scale a replication controller"],
  [
    "[sig-network] EndpointSlice should create Endpoints and EndpointSlices for Pods matching a Service",
    "endpoints of matching pods",
  ],
  [
    "[sig-network] EndpointsController should create Endpoints for Pods matching a Service",
    "endpoints of matching pods",
  ],
  ["[sig-node] NoExecuteTaintManager Multiple Pods evicts pods with minTolerationSeconds", "with minTolerationSeconds"],
  ["[sig-node] NoExecuteTaintManager Single Pod removing taint cancels eviction", "removing taint cancels eviction"],
  [
    "[sig-node] Pods Extended (pod generation) Pod Generation issue 500 podspec updates and verify generation and observedGeneration eventually converge",
    "500 podspec updates",
  ],
  ["[sig-node] Pods should be submitted and removed", "submitted and removed"],
  ["[sig-node] Pods should be updated", "Pods should be updated"],
  ["[sig-node] Pods should get a host IP", "get a host IP"],
  ["[sig-node] Pods should run through the lifecycle of Pods and PodStatus", "Pods and PodStatus"],
  [
    "[sig-node] RuntimeClass should schedule a Pod requesting a RuntimeClass and initialize its Overhead",
    "initialize its Overhead",
  ],
  [
    "[sig-node] RuntimeClass should schedule a Pod requesting a RuntimeClass without PodOverhead",
    "without PodOverhead",
  ],
  [
    "[sig-scheduling] SchedulerPredicates validates resource limits of pods that are allowed to run",
    "resource limits of pods that are allowed",
  ],
  [
    "[sig-scheduling] SchedulerPredicates validates that NodeSelector is respected if matching",
    "respected if matching",
  ],
  [
    "[sig-scheduling] SchedulerPredicates validates that NodeSelector is respected if not matching",
    "respected if not matching",
  ],
  [
    "[sig-scheduling] SchedulerPredicates validates that there exists conflict between pods with same hostPort and protocol but one using 0.0.0.0 hostIP",
    "one using 0.0.0.0 hostIP",
  ],
  [
    "[sig-scheduling] SchedulerPreemption PreemptionExecutionPath runs ReplicaSets to verify preemption running path",
    "preemption running path",
  ],
  ["[sig-scheduling] SchedulerPreemption validates basic preemption works", "basic preemption works"],
  [
    "[sig-scheduling] SchedulerPreemption validates lower priority pod preemption by critical pod",
    "preemption by critical pod",
  ],
  [
    "[sig-scheduling] SchedulerPreemption validates pod disruption condition is added to the preempted pod",
    "disruption condition is added",
  ],
  [
    "[sig-apps] Job should allow to use a pod failure policy to ignore failure matching on DisruptionTarget condition",
    "matching on DisruptionTarget",
  ],
  [
    "[sig-apps] Job should run a job to completion when tasks sometimes fail and are locally restarted",
    "are locally restarted",
  ],
  [
    "[sig-apps] ReplicaSet should serve a basic image on each replica with a public image",
    "ReplicaSet should serve a basic image",
  ],
  [
    "[sig-apps] ReplicationController should serve a basic image on each replica with a public image",
    "ReplicationController should serve a basic image",
  ],
  ["[sig-auth] ServiceAccounts should mount an API token into pods", "mount an API token into pods"],
  ["[sig-auth] ServiceAccounts should mount projected service account token", "mount projected service account token"],
  ["[sig-cli] Kubectl logs logs should be able to retrieve and filter logs", "retrieve and filter logs"],
  ["[sig-network] DNS should provide /etc/hosts entries for the cluster", "/etc/hosts entries for the cluster"],
  ["[sig-network] DNS should provide DNS for ExternalName services", "DNS for ExternalName services"],
  ["[sig-network] DNS should provide DNS for pods for Hostname", "DNS of a pod's hostname and subdomain"],
  ["[sig-network] DNS should provide DNS for pods for Subdomain", "DNS of a pod's hostname and subdomain"],
  ["[sig-network] DNS should provide DNS for services", "DNS for services"],
  ["[sig-network] DNS should provide DNS for the cluster", "DNS for the cluster"],
  ["[sig-network] DNS should resolve DNS of partial qualified names for services", "partial qualified names"],
  [
    "[sig-network] EndpointSlice should support a Service with multiple endpoint IPs specified in multiple EndpointSlices",
    "multiple endpoint IPs specified",
  ],
  [
    "[sig-network] EndpointSlice should support a Service with multiple ports specified in multiple EndpointSlices",
    "multiple ports specified",
  ],
  [
    "[sig-network] Networking Granular Checks: Pods should function for intra-pod communication: http",
    "intra-pod communication: http",
  ],
  [
    "[sig-network] Networking Granular Checks: Pods should function for node-pod communication: http",
    "node-pod communication: http",
  ],
  [
    "[sig-network] Services should be able to change the type from ClusterIP to ExternalName",
    "from ClusterIP to ExternalName",
  ],
  [
    "[sig-network] Services should be able to change the type from ExternalName to ClusterIP",
    "from ExternalName to ClusterIP",
  ],
  [
    "[sig-network] Services should be able to change the type from ExternalName to NodePort",
    "from ExternalName to NodePort",
  ],
  [
    "[sig-network] Services should be able to change the type from NodePort to ExternalName",
    "from NodePort to ExternalName",
  ],
  ["[sig-network] Services should be able to create a functioning NodePort service", "functioning NodePort service"],
  [
    "[sig-network] Services should be able to switch session affinity for NodePort service",
    "switch session affinity for NodePort",
  ],
  [
    "[sig-network] Services should be able to switch session affinity for service with type clusterIP",
    "switch session affinity for service with type clusterIP",
  ],
  ["[sig-network] Services should have session affinity work for NodePort service", "affinity work for NodePort"],
  [
    "[sig-network] Services should have session affinity work for service with type clusterIP",
    "affinity work for service with type clusterIP",
  ],
  ["[sig-network] Services should serve a basic endpoint from pods", "basic endpoint from pods"],
  ["[sig-network] Services should serve multiport endpoints from pods", "multiport endpoints from pods"],
  [
    "[sig-node] ConfigMap should be consumable as environment variable names with various prefixes",
    "ConfigMap should be consumable as",
  ],
  [
    "[sig-node] ConfigMap should be consumable via environment variable",
    "ConfigMap should be consumable via environment variable",
  ],
  [
    "[sig-node] ConfigMap should be consumable via the environment",
    "ConfigMap should be consumable via the environment",
  ],
  [
    "[sig-node] Container Lifecycle Hook when create a pod with lifecycle hook should execute poststart exec hook properly",
    "poststart exec hook",
  ],
  [
    "[sig-node] Container Lifecycle Hook when create a pod with lifecycle hook should execute poststart http hook properly",
    "poststart http hook",
  ],
  [
    "[sig-node] Container Lifecycle Hook when create a pod with lifecycle hook should execute prestop exec hook properly",
    "prestop exec hook",
  ],
  [
    "[sig-node] Container Lifecycle Hook when create a pod with lifecycle hook should execute prestop http hook properly",
    "prestop http hook",
  ],
  [
    "[sig-node] Container Runtime blackbox test on terminated container should report termination message as empty when pod succeeds and TerminationMessagePolicy FallbackToLogsOnError is set",
    "message as empty",
  ],
  [
    "[sig-node] Container Runtime blackbox test on terminated container should report termination message from file when pod succeeds and TerminationMessagePolicy FallbackToLogsOnError is set",
    "message from file",
  ],
  [
    "[sig-node] Container Runtime blackbox test on terminated container should report termination message from log output if TerminationMessagePolicy FallbackToLogsOnError is set",
    "message from log output",
  ],
  [
    "[sig-node] Container Runtime blackbox test on terminated container should report termination message if TerminationMessagePath is set as non-root user and at a non-default path",
    "at a non-default path",
  ],
  [
    "[sig-node] Container Runtime blackbox test when starting a container that exits should run with the expected status",
    "run with the expected status",
  ],
  [
    "[sig-node] Containers should be able to override the image's default arguments (container cmd)",
    "default arguments (container cmd)",
  ],
  [
    "[sig-node] Containers should be able to override the image's default command (container entrypoint)",
    "default command (container entrypoint)",
  ],
  [
    "[sig-node] Containers should be able to override the image's default command and arguments",
    "default command and arguments",
  ],
  ["[sig-node] Containers should use the image defaults if command and args are blank", "use the image defaults"],
  [
    "[sig-node] Downward API should provide container's limits.cpu/memory and requests.cpu/memory as env vars",
    "requests.cpu/memory as env vars",
  ],
  [
    "[sig-node] Downward API should provide default limits.cpu/memory from node allocatable",
    "limits.cpu/memory from node allocatable",
  ],
  ["[sig-node] Downward API should provide host IP as an env var", "host IP as an env var"],
  ["[sig-node] Downward API should provide hostIPs as an env var", "hostIPs as an env var"],
  ["[sig-node] Downward API should provide pod UID as env vars", "pod UID as env vars"],
  [
    "[sig-node] Downward API should provide pod name, namespace and IP address as env vars",
    "namespace and IP address as env vars",
  ],
  [
    "[sig-node] Ephemeral Containers should update the ephemeral containers in an existing pod",
    "update the ephemeral containers",
  ],
  [
    "[sig-node] Ephemeral Containers will start an ephemeral container in an existing pod",
    "start an ephemeral container",
  ],
  [
    "[sig-node] InitContainer should invoke init containers on a RestartAlways pod",
    "invoke init containers on a RestartAlways",
  ],
  [
    "[sig-node] InitContainer should invoke init containers on a RestartNever pod",
    "invoke init containers on a RestartNever",
  ],
  [
    "[sig-node] InitContainer should not start app containers and fail the pod if init containers fail on a RestartNever pod",
    "init containers fail on a RestartNever",
  ],
  [
    "[sig-node] InitContainer should not start app containers if init containers fail on a RestartAlways pod",
    "init containers fail on a RestartAlways",
  ],
  [
    "[sig-node] Kubelet when scheduling a busybox command in a pod should print the output to logs",
    "print the output to logs",
  ],
  [
    "[sig-node] Kubelet when scheduling a busybox command that always fails in a pod should be possible to delete",
    "always fails in a pod",
  ],
  [
    "[sig-node] Kubelet when scheduling a busybox command that always fails in a pod should have an terminated reason",
    "always fails in a pod",
  ],
  [
    "[sig-node] Kubelet when scheduling a read only busybox container should not write to root filesystem",
    "not write to root filesystem",
  ],
  [
    "[sig-node] Kubelet when scheduling an agnhost Pod with hostAliases should write entries to /etc/hosts",
    "with hostAliases",
  ],
  ["[sig-node] Pods should contain environment variables for services", "environment variables for services"],
  [
    "[sig-node] Probing container should *not* be restarted with a /healthz http liveness probe",
    "*not* be restarted with a /healthz",
  ],
  [
    '[sig-node] Probing container should *not* be restarted with a exec "cat /tmp/health" liveness probe',
    "*not* be restarted with a exec",
  ],
  [
    "[sig-node] Probing container should *not* be restarted with a tcp:8080 liveness probe",
    "*not* be restarted with a tcp",
  ],
  [
    "[sig-node] Probing container should be restarted with a /healthz http liveness probe",
    "should be restarted with a /healthz",
  ],
  [
    '[sig-node] Probing container should be restarted with a exec "cat /tmp/health" liveness probe',
    "should be restarted with a exec",
  ],
  ["[sig-node] Probing container should have monotonically increasing restart count", "monotonically increasing"],
  [
    "[sig-node] Probing container with readiness probe should not be ready before initial delay and never restart",
    "not be ready before initial delay",
  ],
  [
    "[sig-node] Probing container with readiness probe that fails should never be ready and never restart",
    "never be ready and never restart",
  ],
  [
    "[sig-node] Secrets should be consumable as environment variable names variable names with various prefixes",
    "Secrets should be consumable as",
  ],
  [
    "[sig-node] Secrets should be consumable from pods in env vars",
    "Secrets should be consumable from pods in env vars",
  ],
  ["[sig-node] Secrets should be consumable via the environment", "Secrets should be consumable via the environment"],
  [
    "[sig-node] Security Context When creating a container with runAsUser should run the container with uid 65534",
    "with uid 65534",
  ],
  [
    "[sig-node] Security Context When creating a pod with privileged should run the container as unprivileged when false",
    "unprivileged when false",
  ],
  [
    "[sig-node] Security Context When creating a pod with readOnlyRootFilesystem should run the container with writable rootfs when readOnlyRootFilesystem=false",
    "with writable rootfs",
  ],
  [
    "[sig-node] Security Context should support container.SecurityContext.RunAsUser And container.SecurityContext.RunAsGroup",
    "support container.SecurityContext.RunAsUser",
  ],
  [
    "[sig-node] Security Context should support pod.Spec.SecurityContext.RunAsUser And pod.Spec.SecurityContext.RunAsGroup",
    "support pod.Spec.SecurityContext.RunAsUser",
  ],
  [
    "[sig-node] Security Context when creating containers with AllowPrivilegeEscalation should not allow privilege escalation when false",
    "not allow privilege escalation",
  ],
  ["[sig-node] Sysctls should support sysctls", "should support sysctls"],
  ["[sig-node] Variable Expansion should allow composing env vars into new env vars", "composing env vars"],
  [
    "[sig-node] Variable Expansion should allow substituting values in a container's args",
    "values in a container's args",
  ],
  [
    "[sig-node] Variable Expansion should allow substituting values in a container's command",
    "values in a container's command",
  ],
  [
    "[sig-node] Variable Expansion should allow substituting values in a volume subpath",
    "allow substituting values in a volume subpath",
  ],
  [
    "[sig-node] Variable Expansion should fail substituting values in a volume subpath with absolute path",
    "subpath with absolute path",
  ],
  [
    "[sig-node] Variable Expansion should fail substituting values in a volume subpath with backticks",
    "subpath with backticks",
  ],
  ["[sig-node] Variable Expansion should succeed in writing subpaths in container", "writing subpaths in container"],
  [
    "[sig-node] Variable Expansion should verify that a failing subpath expansion can be modified during the lifecycle of a container",
    "failing subpath expansion can be modified",
  ],
  [
    "[sig-cli] Kubectl client Guestbook application should create and stop a working application",
    "Guestbook application",
  ],
  ["[sig-network] DNS should support configurable pod DNS nameservers", "configurable pod DNS nameservers"],
  [
    "[sig-network] HostPort validates that there is no conflict between pods with same hostPort but different hostIP and protocol",
    "same hostPort but different hostIP and protocol",
  ],
  [
    "[sig-network] Networking Granular Checks: Pods should function for intra-pod communication: udp",
    "intra-pod communication: udp",
  ],
  [
    "[sig-network] Networking Granular Checks: Pods should function for node-pod communication: udp",
    "node-pod communication: udp",
  ],
  [
    "[sig-network] Proxy version v1 A set of valid responses are returned for both pod and service Proxy",
    "pod and service Proxy",
  ],
  [
    "[sig-network] Proxy version v1 A set of valid responses are returned for both pod and service ProxyWithPath",
    "pod and service ProxyWithPath",
  ],
  ["[sig-network] Proxy version v1 should proxy through a service and a pod", "proxy through a service and a pod"],
  ["[sig-network] Service endpoints latency should not be very high", "endpoints latency"],
  [
    "[sig-network] Services should serve endpoints on same port and different protocols",
    "same port and different protocols",
  ],
  ["[sig-node] ImageVolume should succeed with pod and pull policy of Always", "image volume"],
  ["[sig-node] KubeletManagedEtcHosts should test kubelet managed /etc/hosts file", "kubelet managed /etc/hosts"],
  [
    "[sig-node] Pod InPlace Resize Container burstable pods - extended 6 containers - various operations performed (including adding limits and requests)",
    "resize of six containers",
  ],
  [
    "[sig-node] Pod InPlace Resize Container burstable pods - extended resize with equivalents",
    "resize with equivalents",
  ],
  [
    "[sig-node] Pod InPlace Resize Container guaranteed pods with multiple containers 3 containers - increase cpu & mem on c1, c2, decrease cpu & mem on c3 - net increase",
    "resize with a net increase",
  ],
  [
    "[sig-node] Pod InPlace Resize Container guaranteed pods with multiple containers 3 containers - increase cpu & mem on c1, decrease cpu & mem on c2, c3 - net decrease",
    "resize with a net decrease",
  ],
  [
    "[sig-node] Pod InPlace Resize Container guaranteed pods with multiple containers 3 containers - increase: CPU (c1,c3), memory (c2, c3) ; decrease: CPU (c2)",
    "resize in both directions",
  ],
  ["[sig-node] Pod InPlace Resize Container resize pod via the replace endpoint", "resize by replacing"],
  ["[sig-node] Pods should support remote command execution over websockets", "execution over websockets"],
  [
    "[sig-node] Pods should support retrieving logs from the container over websockets",
    "logs from the container over websockets",
  ],
  ["[sig-node] PreStop should call prestop when killing a pod", "prestop exec hook"],
  [
    "[sig-node] Probing container should *not* be restarted with a GRPC liveness probe",
    "*not* be restarted with a GRPC",
  ],
  ["[sig-node] Probing container should be restarted with a GRPC liveness probe", "should be restarted with a GRPC"],
  [
    "[sig-api-machinery] StorageVersionMigration CRUD Tests storagemigration.k8s.io/v1 StorageVersionMigration",
    "storageversionmigrations",
  ],
  [
    "[sig-auth] PodCertificateRequest API should support PodCertificateRequest API operations",
    "podcertificaterequests",
  ],
  [
    "[sig-auth] Projected PodCertificate MaxExpirationSeconds validations should issue certificate with default life time (24h) when MaxExpirationSeconds is not set",
    "certificate of a day",
  ],
  [
    "[sig-auth] Projected PodCertificate MaxExpirationSeconds validations should issue certificate with specified duration (1h) when MaxExpirationSeconds is set",
    "certificate of an hour",
  ],
  [
    "[sig-auth] Projected PodCertificate MaxExpirationSeconds validations should reject pod creation when MaxExpirationSeconds exceeds maximum (91d)",
    "certificate lifetime too long",
  ],
  [
    "[sig-auth] Projected PodCertificate MaxExpirationSeconds validations should reject pod creation when MaxExpirationSeconds is less than minimum (1h)",
    "certificate lifetime too short",
  ],
  [
    "[sig-auth] Projected PodCertificate should allow server and client pods to establish an mTLS connection",
    "mutual TLS between pods",
  ],
  [
    "[sig-auth] Projected PodCertificate should honor UserAnnotations for SPIFFE URI path",
    "certificate with annotations",
  ],
  ["[sig-auth] CRUD Tests certificates.k8s.io/v1 ClusterTrustBundles", "clustertrustbundles"],
  ["[sig-auth] should be able to mount a big number (>100) of CTBs", "many bundles"],
  ["[sig-auth] should be able to mount a single ClusterTrustBundle by name", "bundle by name"],
  ["[sig-auth] should be able to specify multiple CTB volumes", "several bundle volumes"],
  [
    "[sig-auth] should be capable to mount multiple trust bundles by signer+labels can combine all signer CTBs with an empty label selector",
    "bundles by empty selector",
  ],
  [
    "[sig-auth] should be capable to mount multiple trust bundles by signer+labels can combine multiple CTBs with signer name and label selector",
    "bundles by label",
  ],
  [
    "[sig-auth] should be capable to mount multiple trust bundles by signer+labels should start if only signer name and explicit label selector matches nothing + optional=true",
    "optional bundles of no label",
  ],
  [
    "[sig-auth] should be capable to mount multiple trust bundles by signer+labels should start if only signer name and nil label selector + optional=true",
    "optional bundles of no selector",
  ],
  [
    "[sig-auth] should prevent a pod from starting if: sets optional=false and no trust bundle matches query",
    "required bundles of no label",
  ],
  [
    "[sig-auth] should prevent a pod from starting if: sets optional=false and the configured CTB does not exist",
    "required bundle is missing",
  ],
  ["[sig-node] CRUD Tests resource.k8s.io/v1 DeviceTaintRule", "devicetaintrules"],
];
