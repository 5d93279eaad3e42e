/** Generates an upgrade whose chart lacks an object that a deployed revision or only a failed one has created. */
import type { KubeObject } from "../../../api/meta.ts";
import { pick } from "../../kit/random.ts";
import { type Release, releaseOf } from "./random_release.ts";
import { ReleaseDraft } from "./release_draft.ts";

export const firstFailedUpgradeSeed = 30_001;

/** Each returns the object, and makes the upgrade need what it holds if `isNeeded` is set. */
const holders: readonly ((draft: ReleaseDraft, isNeeded: boolean) => KubeObject)[] = [
  function ofNode(draft, isNeeded) {
    draft.shape = { ...draft.shape, cpu: "1200m" };
    return draft.deployment("old", isNeeded ? "2400m" : "100m");
  },
  function ofPodQuota(draft, isNeeded) {
    draft.rules.push(draft.object("v1 ResourceQuota", "quota", { spec: { hard: { pods: isNeeded ? "2" : "9" } } }));
    return draft.deployment("old", "100m");
  },
  function ofClaimQuota(draft, isNeeded) {
    draft.claim = draft.kind === "StatefulSet" ? "template" : "ephemeral";
    const hard = { persistentvolumeclaims: isNeeded ? "2" : "9" };
    draft.rules.push(draft.object("v1 ResourceQuota", "quota", { spec: { hard } }));
    return draft.needed("PersistentVolumeClaim", "old");
  },
];

export function randomFailedUpgrade(seed: number): Release {
  const draft = new ReleaseDraft(seed, seed % 2 === 0 ? "Deployment" : "StatefulSet");
  const { random } = draft;
  draft.earlierShape = { ...draft.shape, cpu: "250m", replicas: 1 };
  draft.shape = { ...draft.earlierShape, replicas: 2 };
  draft.isNeverPiped = true;
  // No dump shows which revision has created the object.
  const isNeeded = draft.mayBeUnknown = random.int(3) > 0;
  const holder = pick(random, holders)(draft, isNeeded);
  (random.int(3) === 0 ? draft.dropped : draft.failed).push(holder);
  return releaseOf(draft);
}
