import type { KnownDifference } from "../known_difference.ts";

const adminAccessRefusal =
  /^422 spec\.devices\.requests\[\d\]\.adminAccess: Forbidden: admin access to devices requires [^;]*$/;
const createRefusal =
  /^403 resourceclaims\.resource\.k8s\.io "new-\d+" is forbidden: User "[\w:-]*STORY[\w:-]*" cannot create resource "resourceclaims" in API group "resource\.k8s\.io" in the namespace "STORY"$/;

/** The known differences of the suite `decisions`, in the order of DIFFERENCES.md. */
export const decisionDeviations: readonly KnownDifference[] = [
  {
    cases: /: [\d.]+ PUT /,
    categories: ["reviews"],
    detail: /^m\.object\.metadata\.(uid|(creation|deletion)Timestamp|generation|resourceVersion): (absent|null) </,
    reason: "The object of a PUT in a mutating webhook's review: has the stored object's UID, times and versions.",
  },
  {
    cases: /: [\d.]+ (POST persistentvolumeclaims|PATCH persistentvolumeclaims\/new)/,
    categories: ["reviews"],
    detail: /^v\.object\.status\.phase: absent </,
    reason: "A new PVC in a validating webhook's review: already has the phase Pending.",
  },
  {
    cases: /: [\d.]+ PATCH resourceclaims\/new-\d+\?fieldManager=applier .*"adminAccess":true/,
    categories: ["code"],
    detail: /^422 .* <there \| here> 403 /,
    normalize: (text) => adminAccessRefusal.test(text) || createRefusal.test(text) ? "refused" : text,
    reason: "An apply that creates a claim with forbidden admin access, by a user who may not create it: 403.",
  },
  {
    cases: /^node.*persistentvolumeclaims\/data\/status/,
    categories: ["message"],
    detail: /other than status\.quantity and status\.conditions: /,
    reason: "A kubelet's refused update of a PVC's status: the message has no diff.",
  },
];
