/** Classifies what keeps a pod from starting. */
import { type MessageKind, messageKindsOf } from "../model/message_kinds.ts";
import type { Loss } from "./losses.ts";

export type ObstacleKind =
  | MessageKind
  /** The pod belongs to its lost node, stays Terminating on it, or tolerates it. */
  | "own node"
  | "terminating"
  | "toleration"
  /** Nothing creates a replacement, for one of these reasons. */
  | "control plane"
  | "no controller"
  | "admission"
  | "job"
  | "ordinal"
  /** The replacement comes from a new template that does not become ready. */
  | "revision";

export interface Obstacle {
  readonly kind: ObstacleKind;
  readonly text: string;
  /** Whether real nodes that can reach the pod's volume are left, and the pod may run on none of them. */
  readonly isVolumeInReach?: boolean;
  /** The number of nodes by pool that the cluster's autoscaler must add for this pod and the others of its loss. */
  readonly newNodes?: ReadonlyMap<string, number>;
}

/** The text leaves out the name of the pod, which differs from run to run. */
export function obstacleOfMessage(message: string, otherwise: ObstacleKind = "other"): Obstacle {
  const text = message.replace(/^pod\/[^ ]*: /, "").replace(/ ?(no new claims|preemption:).*/s, "")
    .replace(/^[pP]ods? "[^"]*" is (forbidden|invalid): /, "its pods are $1: ");
  const [known = "other"] = messageKindsOf(text);
  const kind = known === "other" ? otherwise : known;
  return kind === "attachment" ? attachedElsewhere : { kind, text: text.replace(/\.?\s*$/, ".") };
}

export const attachedElsewhere: Obstacle = { kind: "attachment", text: "its volume is attached to another node." };

/** These have no message, because nothing in the cluster fails. */
export const standingObstacles = {
  ownNode: { kind: "own node", text: "" },
  terminating: { kind: "terminating", text: "its pod stays Terminating until the lost Node is deleted." },
  toleration: { kind: "toleration", text: "its pod tolerates the lost node." },
  revision: { kind: "revision", text: "its replacement has the new template, of which no pod is ready now." },
  controlPlane: { kind: "control plane", text: "the control plane is lost too." },
} as const satisfies Record<string, Obstacle>;

type Tiers = readonly (readonly ObstacleKind[])[];

/** After a lost pod, errors come first, then warnings, and then what an excuse may cover or what only waits its turn. */
const afterLoss: Tiers = [
  ["admission", "no controller"],
  ["room"],
  ["claim", "webhook", "other"],
  ["quota", "spread", "exclusion", "toleration", "job", "revision"],
  ["no node", "control plane"],
  ["attachment"],
  ["volume"],
  ["terminating"],
  ["own node"],
  ["ordinal"],
];

/** In a rollout or a scaling, the obstacles that further nodes would not remove come first. */
const inStep: Tiers = [
  ["quota", "webhook", "attachment"],
  ["admission", "no controller", "claim", "other", "toleration", "job", "revision"],
  ["volume", "spread", "exclusion", "no node"],
  ["room"],
  ["control plane", "terminating", "own node", "ordinal"],
];

/** Orders obstacles by severity. A workload is judged by one obstacle, so a mild one must not hide a severe one. */
export function severeFirst({ kind }: Pick<Loss, "kind">): (a: Obstacle, b: Obstacle) => number {
  const tiers = kind === "scale" || kind === "rollout" || kind === "webhook" ? inStep : afterLoss;
  // No excuse covers a volume that is in reach, so that is a warning like a spread constraint.
  const rankOf = (obstacle: Obstacle) =>
    tiers.findIndex((tier) => tier.includes(obstacle.isVolumeInReach ? "spread" : obstacle.kind));
  return (a, b) => rankOf(a) - rankOf(b);
}
