/** Classifies what keeps a pod from starting. */

/** These match the words of Kubernetes's API, kubelet and scheduler. The first that matches decides. */
const patterns = [
  ["quota", /exceeded quota/],
  ["claim", /persistentvolumeclaim "[^"]*" (not found|is being deleted)/],
  ["webhook", /failed calling webhook/],
  ["attachment", /Multi-Attach|ReadWriteOncePod access mode/],
  // A node that has no room would otherwise have taken the pod, whatever excludes it from the others.
  ["room", /\d Insufficient |Too many pods|exceed max volume count/],
  ["volume", /volume node affinity|Volume's node affinity|no available volume zone|available persistent volumes/],
  ["spread", /pod topology spread/],
  ["exclusion", /affinity rules|free ports/],
  ["no node", /nodes (are )?available/],
] as const;

export type ObstacleKind =
  | typeof patterns[number][0]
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
  | "revision"
  | "other";

export interface Obstacle {
  readonly kind: ObstacleKind;
  readonly text: string;
  /** The number of nodes by pool that the cluster's autoscaler must add for this pod and the others of its loss. */
  readonly newNodes?: ReadonlyMap<string, number>;
}

/** The text leaves out the name of the pod, which differs from run to run. */
export function obstacleOfMessage(message: string, otherwise: ObstacleKind = "other"): Obstacle {
  const text = message.replace(/^pod\/[^ ]*: /, "").replace(/ ?(no new claims|preemption:).*/s, "")
    .replace(/^pods? "[^"]*" is forbidden: /, "its pods are forbidden: ");
  const [kind = otherwise] = patterns.find(([, pattern]) => pattern.test(text)) ?? [];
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
