/** The fields of Karmada's kinds that are served. Fields that Karmada lacks are marked as extensions. */
import type { Condition, LabelSelector, NodeSelectorRequirement, Taint, Toleration } from "../api/gen/types.ts";
import type { KubeObject } from "../api/meta.ts";
import type { ResourceInfo } from "../api/resources.ts";
import type { Json } from "../base/json.ts";

type Quantities = Readonly<Record<string, string>>;

export interface Cluster extends KubeObject {
  spec: {
    /** The uid of the member's kube-system namespace. */
    id?: string;
    syncMode: "Push";
    apiEndpoint: string;
    secretRef: { namespace: string; name: string };
    insecureSkipTLSVerification?: boolean;
    proxyURL?: string;
    provider?: string;
    region?: string;
    zone?: string;
    zones?: string[];
    taints?: Taint[];
  };
  status?: ClusterStatus;
}

export interface ClusterStatus {
  kubernetesVersion?: string;
  conditions?: Condition[];
  nodeSummary?: { totalNum: number; readyNum: number };
  resourceSummary?: { allocatable: Quantities; allocated: Quantities };
}

/** How the hub reaches a member: the options of `createTransport`. */
export interface MemberCredentials {
  readonly endpoints: readonly string[];
  /** `cert` and `key` are a client certificate, for a member that issues no tokens. */
  readonly tls: { readonly ca?: string; readonly cert?: string; readonly key?: string };
  readonly token?: string;
  readonly overrides?: { readonly skipVerify?: boolean; readonly proxyUrl?: string };
}

export interface ResourceSelector {
  apiVersion: string;
  kind: string;
  namespace?: string;
  name?: string;
  labelSelector?: LabelSelector;
}

export interface ClusterAffinity {
  clusterNames?: string[];
  exclude?: string[];
  labelSelector?: LabelSelector;
  fieldSelector?: { matchExpressions?: NodeSelectorRequirement[] };
}

export type ClusterField = "cluster" | "zone" | "region" | "provider";

export interface SpreadConstraint {
  spreadByField?: ClusterField;
  minGroups?: number;
  maxGroups?: number;
}

export interface ReplicaScheduling {
  replicaSchedulingType?: "Duplicated" | "Divided";
  replicaDivisionPreference?: "Aggregated" | "Weighted";
  weightPreference?: {
    staticWeightList?: { targetCluster: ClusterAffinity; weight: number }[];
    dynamicWeight?: "AvailableReplicas";
  };
}

export interface Placement {
  clusterAffinity?: ClusterAffinity;
  clusterAffinities?: (ClusterAffinity & { affinityName: string })[];
  clusterTolerations?: Toleration[];
  spreadConstraints?: SpreadConstraint[];
  replicaScheduling?: ReplicaScheduling;
}

export type PurgeMode = "Directly" | "Gracefully" | "Never";

export interface Failover {
  cluster?: {
    purgeMode?: PurgeMode;
    /** Extension: also fail over StatefulSets and workloads with PVCs. */
    moveStateful?: boolean;
    /** Extension: false leaves replicas where a failover put them. */
    failback?: boolean;
    /** Extension: how long a member must be Ready before replicas return to it. */
    failbackAfterSeconds?: number;
  };
  application?: {
    decisionConditions: { tolerationSeconds?: number };
    /** Immediately and Graciously are Karmada's older names for Directly and Gracefully. */
    purgeMode?: PurgeMode | "Immediately" | "Graciously";
    gracePeriodSeconds?: number;
  };
}

export interface PropagationSettings {
  placement?: Placement;
  propagateDeps?: boolean;
  failover?: Failover;
  conflictResolution?: "Abort" | "Overwrite";
  suspension?: { dispatching?: boolean; dispatchingOnClusters?: { clusterNames?: string[] } };
  preserveResourcesOnDeletion?: boolean;
}

/** A PropagationPolicy or, without a namespace, a ClusterPropagationPolicy. */
export interface PropagationPolicy extends KubeObject {
  spec: PropagationSettings & {
    resourceSelectors: ResourceSelector[];
    priority?: number;
    preemption?: "Always" | "Never";
  };
  /** Extension: Karmada's policies have no status. */
  status?: { conditions?: Condition[] };
}

export type OverrideOperator = "add" | "remove" | "replace";

export interface ImageOverrider {
  predicate?: { path: string };
  component: "Registry" | "Repository" | "Tag";
  operator: OverrideOperator;
  value?: string;
}

export interface CommandOverrider {
  containerName: string;
  operator: "add" | "remove";
  value?: string[];
}

export interface MapOverrider {
  operator: OverrideOperator;
  value: Record<string, string>;
}

export interface Overriders {
  plaintext?: { path: string; operator: OverrideOperator; value?: unknown }[];
  imageOverrider?: ImageOverrider[];
  commandOverrider?: CommandOverrider[];
  argsOverrider?: CommandOverrider[];
  labelsOverrider?: MapOverrider[];
  annotationsOverrider?: MapOverrider[];
}

export interface OverrideRule {
  targetCluster?: ClusterAffinity;
  overriders?: Overriders;
}

/** An OverridePolicy or, without a namespace, a ClusterOverridePolicy. The legacy form puts one rule in the spec. */
export interface OverridePolicy extends KubeObject {
  spec: OverrideRule & { resourceSelectors?: ResourceSelector[]; overrideRules?: OverrideRule[] };
}

export interface TemplateReference {
  apiVersion: string;
  kind: string;
  namespace?: string;
  name: string;
}

export interface TargetCluster {
  name: string;
  /** Absent for a kind without replicas. */
  replicas?: number;
}

/** The part of a divided Job's completions that one member has to reach. */
export interface JobShare {
  name: string;
  completions: number;
  /** The counts that the member had reported when it lost the Job. Absent while it has the Job. */
  succeeded?: number;
  failed?: number;
}

/** Tracks replicas that are moving off a member. The purge mode decides when the old ones are removed. */
export interface EvictionTask {
  fromCluster: string;
  replicas?: number;
  reason: "TaintUntolerated" | "ApplicationFailure" | "Failback" | "Rescheduled";
  producer: string;
  purgeMode: PurgeMode;
  creationTimestamp: string;
  /** Absent: no limit. */
  gracePeriodSeconds?: number;
  /** For the purge mode Never: the replicas stay until a user sets this to false. */
  suppressDeletion?: boolean;
}

/** The claims of a workload's replicas, oldest first. Each group says how many the members created at one time. */
export type ClaimOrder = readonly (readonly TargetCluster[])[];

/** The hub's record of a workload's PersistentVolumeClaims. */
export interface ClaimRecord {
  /** The order includes idle claims and those of former members. It is absent in an earlier release's failover. */
  order?: ClaimOrder;
  /** During a failover, the same claims in the order of their last use. It replaces `order` if failback is turned off. */
  failoverOrder?: ClaimOrder;
  /** These members are carrying out the user's scale-down, so `whenScaled: Delete` applies in them. */
  scaledDown?: string[];
  /** The StatefulSet has had `whenDeleted: Delete`. An idle claim keeps its owner even if that policy changes. */
  areOwned?: boolean;
}

/** A template's assignment to members, including moves in progress. */
export interface Assignment {
  clusters?: TargetCluster[];
  gracefulEvictionTasks?: EvictionTask[];
  /** Extension: members that keep the object at zero replicas, because they match the policy or for its data. */
  retainedClusters?: string[];
  /** Extension: the members that would be chosen if all were healthy. Set while a failback is pending. */
  homeClusters?: string[];
  /** Extension: how a Job's completions are divided. */
  jobShares?: JobShare[];
  /** Extension: present for a workload with replicas and claims. */
  claims?: ClaimRecord;
}

export interface DefinitionReference {
  readonly name: string;
  readonly uid: string;
}

export interface BindingSpec extends PropagationSettings, Assignment {
  resource: TemplateReference & { uid?: string };
  /** Extension: the CRD of a custom resource. */
  definition?: DefinitionReference;
  replicas?: number;
  /** Workloads that depend on the template, and their members. */
  requiredBy?: { namespace?: string; name: string; clusters: TargetCluster[] }[];
  rescheduleTriggeredAt?: string;
}

export type Health = "Healthy" | "Unhealthy" | "Unknown";

export interface MemberStatus {
  clusterName: string;
  applied: boolean;
  appliedMessage?: string;
  /** Extension: the member whose rollout has to finish before this one gets the new pod template. */
  waitsFor?: string;
  health: Health;
  status?: Json;
}

export interface MemberReport extends MemberStatus {
  /** Whether the member is assigned a share, as opposed to only retaining or draining replicas. */
  readonly isTarget: boolean;
  readonly share: number;
}

/** A ResourceBinding or, without a namespace, a ClusterResourceBinding. */
export interface ResourceBinding extends KubeObject {
  spec: BindingSpec;
  status?: {
    schedulerObservedGeneration?: number;
    schedulerObservingAffinityName?: string;
    conditions?: Condition[];
    aggregatedStatus?: readonly MemberStatus[];
  };
}

/** An object of any kind, either on the hub or rendered for a member. */
export interface Template extends KubeObject {
  [field: string]: unknown;
}

export interface Kind {
  readonly info: ResourceInfo;
  readonly isCustom: boolean;
  readonly definition?: DefinitionReference;
  /** The paths of the desired and observed replica counts, for kinds whose replicas can be divided. */
  readonly scale?: { readonly spec: readonly string[]; readonly status: readonly string[] };
}

export interface Work extends KubeObject {
  spec: {
    /** Exactly one manifest. */
    workload: { manifests: readonly Template[] };
    /** Extension: the plural of the manifest's kind, which the hub may no longer serve when the object is deleted. */
    resource: string;
    suspendDispatching?: boolean;
    preserveResourcesOnDeletion?: boolean;
    /** Extension: the member's share of the replicas, before overrides. */
    replicas?: number;
    /** Extension: tells the executor to delete the object from the member and then delete the Work. */
    removing?: boolean;
  };
  status?: WorkStatus;
}

export interface WorkStatus {
  conditions?: Condition[];
  /** The health is Unknown until the member's controller has seen the object's newest generation. */
  manifestStatuses?: { identifier: Json; health: Health; status?: Json }[];
}

export interface WorkloadRebalancer extends KubeObject {
  spec: { workloads: TemplateReference[]; ttlSecondsAfterFinished?: number };
  status?: {
    observedGeneration?: number;
    finishTime?: string;
    observedWorkloads?: { workload: TemplateReference; result: "Successful" | "Failed"; reason?: string }[];
  };
}
