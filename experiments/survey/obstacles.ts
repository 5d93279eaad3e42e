/** Classifies what keeps a pod from starting. */
import { noNodesMessage, reasonsOfFitError } from "../../scheduler/core/diagnosis.ts";
import { claimRejections, rejections } from "../../scheduler/core/reasons.ts";

/** If a message has several reasons, the first of these kinds decides. */
const messageKinds = [
  "quota",
  "claim",
  "webhook",
  "attachment",
  // A node that has no room would otherwise have taken the pod, whatever excludes it from the others.
  "room",
  "volume",
  "spread",
  "exclusion",
  // An unknown reason must not get the excuse for a lack of stand-in nodes.
  "other",
  "no node",
] as const;
type MessageKind = typeof messageKinds[number];

const rejectionKinds: Record<keyof typeof rejections, MessageKind> = {
  claimInUse: "attachment",
  claimInUseOnNode: "attachment",
  tooManyPods: "room",
  insufficient: "room",
  volumeCount: "room",
  volumeZone: "volume",
  volumeAffinity: "volume",
  noVolume: "volume",
  spread: "spread",
  ports: "exclusion",
  podAffinity: "exclusion",
  podAntiAffinity: "exclusion",
  existingAntiAffinity: "exclusion",
  nodeName: "no node",
  unschedulable: "no node",
  taint: "no node",
  nodeAffinity: "no node",
  enforcedNodeAffinity: "no node",
  nodeAffinityConflict: "no node",
  preFilter: "no node",
  storageCapacity: "no node",
  diskConflict: "no node",
  unboundClaims: "no node",
  ephemeralClaimAwaited: "no node",
  ephemeralClaimOfOther: "no node",
  devices: "no node",
};

/** A running cluster reports its reasons only as text. These phrases have empty quotes in place of names. */
const phraseKinds: readonly (readonly [phrase: string, kind: MessageKind])[] = [
  // The cast is safe, because the record has exactly these keys.
  ...Object.entries(rejectionKinds).map(([key, kind]) => [rejections[key as keyof typeof rejections], kind] as const),
  [noNodesMessage, "no node"],
  [claimRejections.missing(""), "claim"],
  [claimRejections.deleted(""), "claim"],
  [claimRejections.lost(""), "no node"],
  // These are the words of Kubernetes's apiserver and kubelet.
  ["exceeded quota", "quota"],
  ["failed calling webhook", "webhook"],
  ["Multi-Attach", "attachment"],
  ["ReadWriteOncePod access mode", "attachment"],
];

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
  /** The number of nodes by pool that the cluster's autoscaler must add for this pod and the others of its loss. */
  readonly newNodes?: ReadonlyMap<string, number>;
}

/** The text leaves out the name of the pod, which differs from run to run. */
export function obstacleOfMessage(message: string, otherwise: ObstacleKind = "other"): Obstacle {
  const text = message.replace(/^pod\/[^ ]*: /, "").replace(/ ?(no new claims|preemption:).*/s, "")
    .replace(/^pods? "[^"]*" is forbidden: /, "its pods are forbidden: ");
  const known = kindOfText(text);
  const kind = known === "other" ? otherwise : known;
  return kind === "attachment" ? attachedElsewhere : { kind, text: text.replace(/\.?\s*$/, ".") };
}

function kindOfText(text: string): MessageKind {
  const reasons = reasonsOfFitError(text);
  // A webhook or a policy may refuse a pod with any words, and this one alone is no phrase of the scheduler.
  const phrases = phraseKinds.filter(([phrase]) => reasons !== null || phrase !== rejections.insufficient);
  const kinds = (reasons ?? [text]).map(withoutNames).flatMap((reason) => {
    const found = phrases.filter(([phrase]) => reason.includes(phrase)).map(([, kind]) => kind);
    return found.length > 0 ? found : ["other"];
  });
  return messageKinds.find((kind) => kinds.includes(kind)) ?? "other";
}

/** Empties the quotes of a message, so that it can be compared with a phrase. */
export function withoutNames(text: string): string {
  return text.replaceAll(/"[^"]*"/g, '""');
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
