/**
 * Decodes the messages in which Kubernetes says why a pod does not start. A pod's condition and its events have no code
 * for that, so decisions read the kinds that this file derives.
 */
import { noNodesMessage, reasonsOfFitError } from "../../scheduler/core/diagnosis.ts";
import { claimRejections, rejections } from "../../scheduler/core/reasons.ts";

/** If a message has several reasons, the first of these kinds decides. */
const messageKinds = [
  "quota",
  "claim",
  "webhook",
  "attachment",
  // A node that has no room may otherwise have taken the pod. Only `Simulation.reasonDespiteRoom` can tell.
  "room",
  "volume",
  "spread",
  "exclusion",
  // An unknown reason must not get the excuse for a lack of stand-in nodes.
  "other",
  "no node",
] as const;
export type MessageKind = typeof messageKinds[number];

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

/** Returns the kinds of a message's reasons, with the deciding one first. */
export function messageKindsOf(text: string): MessageKind[] {
  const reasons = reasonsOfFitError(text);
  // A webhook or a policy may refuse a pod with any words, and this one alone is no phrase of the scheduler.
  const phrases = phraseKinds.filter(([phrase]) => reasons !== null || phrase !== rejections.insufficient);
  const kinds = (reasons ?? [text]).map(withoutNames).flatMap((reason) => {
    const found = phrases.filter(([phrase]) => reason.includes(phrase)).map(([, kind]) => kind);
    return found.length > 0 ? found : ["other"];
  });
  return messageKinds.filter((kind) => kinds.includes(kind));
}

const roomPhrases = phraseKinds.filter(([, kind]) => kind === "room").map(([phrase]) => phrase);

/** @param reason what one filter says about one node */
export function isLackOfRoom(reason: string): boolean {
  return roomPhrases.some((phrase) => reason.startsWith(phrase));
}

/** Empties the quotes of a message, so that it can be compared with a phrase. */
export function withoutNames(text: string): string {
  return text.replaceAll(/"[^"]*"/g, '""');
}
