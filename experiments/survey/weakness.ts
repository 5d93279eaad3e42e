/** The causes that a survey can name, and the form in which a diagnosis reports one. */
import type { KubeObject } from "../../api/meta.ts";
import type { Named, Workload } from "./application.ts";

/** Each cause with what it means. Among findings of one severity, a report lists the causes in this order. */
export const causes = {
  "slow start": "A probe restarts the container before it serves.",
  "probe port matches nothing": "A probe asks a port that the container does not declare.",
  "selector matches nothing": "A Service selects no pod.",
  "port matches nothing": "A Service's targetPort is no port of its pods.",
  "route matches nothing": "An Ingress or a Gateway route names a Service or a port that does not exist.",
  "webhook blocks its own pods":
    "A webhook must admit the pods that serve it, so they cannot return once all are down.",
  "single replica": "A workload has one pod, and is down until that is replaced.",
  "replicas on one node": "One node can hold all replicas of a workload.",
  "replicas in one zone": "One zone can hold all replicas of a workload.",
  "quorum lost": "One loss leaves a quorum without its majority.",
  "below budget": "One loss leaves fewer ready pods than the budget's minAvailable.",
  "unready pods published": "A Service sends requests to pods that are not ready.",
  "local traffic policy": "A Service's traffic policy drops requests although ready pods exist.",
  "volume blocks": "A pod cannot start, because its volume is on another node or in another zone.",
  "no room": "The remaining nodes have no room for the lost pods.",
  "rollout stops all replicas": "A rollout stops every pod before a new one is ready.",
  "no replica left": "A workload has no ready pod, or a loss leaves none because others were down already.",
  "no budget": "No PodDisruptionBudget keeps an upgrade from evicting several replicas at once.",
  "budget selects nothing": "A PodDisruptionBudget selects no pod.",
  "budget allows too much": "A PodDisruptionBudget lets an upgrade evict all replicas, or a majority.",
  "budget blocks": "A PodDisruptionBudget allows no eviction, so a drain never ends.",
  "budgets overlap": "A pod has several PodDisruptionBudgets, so the API refuses every eviction.",
  "quota blocks": "A ResourceQuota refuses a pod that a rollout or a scaling needs.",
  "step fails": "A rollout or a drain does not finish.",
  "cannot scale": "A workload cannot reach its autoscaler's maximum.",
  "spread blocks": "A rule that spreads the pods keeps a replacement Pending.",
  "never replaced": "A pod tolerates a lost node, so it is not replaced.",
  "no readiness probe": "A new pod gets requests before its container serves.",
  "grace period too short": "A container is killed before it has shut down.",
  "no preStop": "A pod stops while requests are still sent to it.",
} as const;

export type Cause = keyof typeof causes;

/** An error follows from the input alone. A warning also depends on the application's code, a stand-in or a coincidence. */
export type Severity = "error" | "warning";

export interface Suggestion {
  readonly advice: string;
  /** Strategic merge patches, and whole objects that the input lacks. It is empty if only a person can choose. */
  readonly patches: readonly KubeObject[];
  /** The changes with which a controller that does not run here would respond. Only the trial applies them. */
  readonly responses?: readonly KubeObject[];
}

export interface Diagnosis {
  readonly cause: Cause;
  readonly severity: Severity;
  readonly explanation: string;
  readonly remedy: Suggestion;
  /** The ready pods that the workload needs, if the weakness is that it had fewer. */
  readonly needs?: number;
}

export interface Weakness extends Diagnosis, Omit<Named, "name" | "object"> {
  /** The object to change, such as `deployment/shop`. */
  readonly object: string;
  /** The traffic that shows it, or "" if none does. */
  readonly traffic: string;
  /** The workload that suffers, or "" if there is none. */
  readonly workload: string;
  /** The nodes whose drain it would stop, if no run has shown that. */
  readonly blockedNodes?: readonly string[];
}

/** @param blamed the object to change */
export function weaknessOf(
  diagnosis: Diagnosis,
  { name, namespace, file, line }: Named,
  { workload, traffic = "" }: { readonly workload?: Workload | undefined; readonly traffic?: string | undefined } = {},
): Weakness {
  return { ...diagnosis, object: name, namespace, file, line, traffic, workload: workload?.name ?? "" };
}

/** A workload with one of these loses all its pods to a single loss, so a loss in a rollout shows nothing new. */
export const simpleCauses: readonly Cause[] = [
  "single replica",
  "replicas on one node",
  "replicas in one zone",
  "rollout stops all replicas",
];
