/** These codes say what a remark is about. Each has a sentence in `experiments/capacity/report/sentences.ts`. */
import type { ofCapacity } from "../report/doubt_rows/capacity.ts";

/** With one of these the application does not fit. Every other code is a doubt, and has a row in that table. */
export const refusalCodes = {
  "refused": "The API or a quota refuses an object.",
  "custom-refused": "The API refuses a CRD or a custom resource.",
  "kind-not-served": "Kubernetes has removed a kind.",
  "owned-by-others": "An object of a chart exists, and is not the release's.",
  "needed-before-creation": "A hook needs an object that Helm creates later.",
  "needed-hook-deleted": "Pods need a hook that Helm deletes.",
  "no-control-plane-node": "No control-plane node is left.",
  "no-ready-component": "No ready apiserver, scheduler or controller manager is left.",
  "etcd-loses-quorum": "Half or more of etcd's members are down.",
  "pods-do-not-fit": "A workload of a survey does not get all its pods.",
  "route-loses-service": "An upgrade in a survey deletes the Service of a route.",
} as const;

/** The rows of these codes are in other groups of the table. */
export const sharedCodes = ["dump-lacks-pods", "dump-incomplete", "recovery-unchecked"] as const;

export type RemarkCode = keyof typeof refusalCodes | keyof typeof ofCapacity | typeof sharedCodes[number];

/** The remarks with these codes carry only their objects. */
export type PlainCode = Exclude<RemarkCode, keyof FactsByCode>;

export interface QuorumFacts {
  readonly how: "removed" | "lost";
  /** The failures from before the loss, without which the count would be lower. */
  readonly alongWith: "unready nodes" | "unready pods" | null;
  readonly down: number;
  readonly all: number;
}

/** The remarks with these codes carry facts besides their objects. */
export interface FactsByCode {
  "kind-not-served": { readonly clusterVersion: string | undefined };
  "values-reused": { readonly release: string | undefined; readonly namespace: string };
  "helm-partly-checked": { readonly isUpgrade: boolean };
  "etcd-loses-quorum": QuorumFacts;
  "etcd-may-lose-quorum": QuorumFacts;
  "no-ready-component": { readonly component: string };
  "order-matters": { readonly tried: number; readonly failed: number };
  "dump-lacks-pods": { readonly sentences: readonly string[] };
  "dump-incomplete": { readonly sentences: readonly string[] };
  "pods-unchecked": { readonly count: number };
  "no-requests": { readonly count: number; readonly placed: number };
}
