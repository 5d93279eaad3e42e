import type { KnownDifference } from "../known_difference.ts";

/** The known differences of the suite `decisions`, in the order of docs/differences.md. */
export const decisionDeviations: readonly KnownDifference[] = [
  {
    cases: /: [\d.]+ PUT /,
    categories: ["reviews"],
    detail: /^m\.object\.metadata\.(uid|creationTimestamp|generation|resourceVersion): (absent|null) </,
    reason: "The object of a PUT in a mutating webhook's review: has the stored object's UID, times and versions.",
  },
  {
    cases: /: [\d.]+ (POST persistentvolumeclaims|PATCH persistentvolumeclaims\/new)/,
    categories: ["reviews"],
    detail: /^v\.object\.status\.phase: absent </,
    reason: "A new PVC in a validating webhook's review: already has the phase Pending.",
  },
  {
    cases: /^node.*persistentvolumeclaims\/data\/status/,
    categories: ["message"],
    detail: /other than status\.quantity and status\.conditions: /,
    reason: "A kubelet's refused update of a PVC's status: the message has no diff.",
  },
];
