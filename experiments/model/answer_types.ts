/** The answers to the questions about a cluster, as report.json has them. */
import type { PodOwner } from "../objects/owners.ts";

export const outcomes = ["unchanged", "placed", "moved", "unfit", "lost", "unchecked", "pending", "gone"] as const;

/**
 * The fate of a pod that has not finished.
 * - `unchanged`: it runs where it ran.
 * - `placed`: it was pending or is new, and has a node.
 * - `moved`: it was evicted, and its replacement has a node.
 * - `unfit`: it needs a node, and none will do.
 * - `lost`: it was evicted, and nothing replaces it.
 * - `unchecked`: it needs a node, but its scheduler or its devices are not modelled.
 * - `pending`: it had no node before the question, and has none after it.
 * - `gone`: it ends with its node, was terminating, or belongs to a workload that `--add` changes.
 */
export type PodOutcome = typeof outcomes[number];

export type OutcomeCounts = Readonly<Record<PodOutcome, number>>;

/** Amounts by resource name: CPU in millicores, memory and storage in bytes, and the others in units. */
export type ResourceAmounts = Readonly<Record<string, number>>;

export interface WorkloadResult extends Omit<PodOwner, "object"> {
  /** The number of its pods that had a node in the input. */
  readonly before: number;
  readonly after: number;
  readonly pods: OutcomeCounts;
  /** The reason why the first of its pods without a node has none. */
  readonly reason: string | null;
}

export interface PodChange {
  /** It has the form `namespace/name`. A replacement keeps the name of the pod that it replaces. */
  readonly pod: string;
  readonly workload: string;
  readonly outcome: PodOutcome;
  readonly from: string | null;
  readonly to: string | null;
  readonly reason: string | null;
}

export interface Preemption {
  readonly pod: string;
  readonly workload: string;
  readonly node: string;
  /** The pod that takes the room. */
  readonly by: string;
  /** The outcome of the victim in the end. */
  readonly outcome: PodOutcome;
}

export interface NodeResult {
  readonly name: string;
  readonly pool: string;
  readonly zone: string;
  readonly allocatable: ResourceAmounts;
  readonly requested: ResourceAmounts;
  /** The requests of the pods that the node had in the input. */
  readonly requestedBefore: ResourceAmounts;
}

export interface PoolResult {
  readonly name: string;
  readonly nodesBefore: number;
  readonly nodes: number;
  readonly nodesByZone: Readonly<Record<string, number>>;
  readonly allocatable: ResourceAmounts;
  readonly requested: ResourceAmounts;
  /** It is set by `--fewest-nodes`, for the pods that are placed in this pool. */
  readonly lowerBound: LowerBound | null;
}

export interface LowerBound {
  readonly nodes: number;
  /** The resource that needs that many nodes, or null if the nodes are kept whatever the pods request. */
  readonly resource: string | null;
}

export interface BudgetResult {
  readonly namespace: string;
  readonly name: string;
  /** The number of its ready pods that are evicted or preempted. */
  readonly disrupted: number;
  readonly allowed: number;
  /** The number of pods that it wants healthy, and the number that have a node afterwards. */
  readonly desired: number;
  readonly after: number;
  /** Whether a drain could evict the pods at once, only in steps as replacements become ready, or not all of them. */
  readonly drain: "at once" | "in steps" | "blocked";
}

export interface FewestNodes {
  readonly nodes: number;
  readonly nodesBefore: number;
  readonly lowerBound: LowerBound;
  /** The nodes that suffice if the pods arrive in random orders, or null if not even all that were considered do. */
  readonly nodesInRandomOrder: number | null;
}

/** The answer for one scheduler and one seed. */
export interface CapacityAnswer {
  /** It is `unknown` if a doubt that the user has not accepted can change the answer. */
  readonly verdict: "fits" | "does not fit" | "unknown";
  /** The `sentences`, as one paragraph. */
  readonly summary: string;
  /** These say what the verdict covers, and begin with what decides it. */
  readonly sentences: readonly string[];
  /** These of the `sentences` name webhooks and policies that were not run for every request. It is absent if none does. */
  readonly uncheckedAdmission?: readonly string[];
  /** These of the `sentences` name claims that may be deleted with their data. It is absent if none does. */
  readonly lostData?: readonly string[];
  /** A sentence names only the first few objects of a remark, and this has them all. */
  readonly remarks: readonly {
    readonly code: string;
    readonly verdict: CapacityAnswer["verdict"];
    readonly objects: readonly string[];
  }[];
  readonly pods: OutcomeCounts & { readonly finished: number };
  readonly removedNodes: readonly string[];
  readonly fewestNodes: FewestNodes | null;
  readonly workloads: readonly WorkloadResult[];
  /** The pods whose outcome is not `unchanged`. */
  readonly changes: readonly PodChange[];
  readonly preemptions: readonly Preemption[];
  /** The budgets of the pods that are evicted or preempted. */
  readonly budgets: readonly BudgetResult[];
  readonly pools: readonly PoolResult[];
  readonly nodes: readonly NodeResult[];
}
