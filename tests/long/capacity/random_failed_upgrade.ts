/** Generates an upgrade whose chart lacks an object that a deployed revision or only a failed one has created. */
import type { KubeObject } from "../../../api/meta.ts";
import { pick } from "../../kit/random.ts";
import { type Release, releaseOf } from "./random_release.ts";
import { asHook, ReleaseDraft } from "./release_draft.ts";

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

/** The failed revision's pod takes the room of a deleted workload, before a later hook asks for it. */
function withPendingLeftover(draft: ReleaseDraft): Release {
  draft.mayNeedDeletion = true;
  draft.dropped.push(draft.deployment("old", "2"));
  draft.failed.push(draft.deployment("waiting", "2400m"));
  draft.hooks.push(asHook(draft.task("migrate", "1400m"), "post-upgrade"));
  return releaseOf(draft);
}

export function randomFailedUpgrade(seed: number): Release {
  const draft = new ReleaseDraft(seed, seed % 2 === 0 ? "Deployment" : "StatefulSet");
  const { random } = draft;
  draft.earlierShape = { ...draft.shape, cpu: "250m", replicas: 1 };
  draft.shape = { ...draft.earlierShape, replicas: 2 };
  draft.isNeverPiped = true;
  if (seed % 5 === 0) return withPendingLeftover(draft);
  const isNeeded = draft.mayNeedDeletion = random.int(3) > 0;
  const holder = pick(random, holders)(draft, isNeeded);
  (random.int(3) === 0 ? draft.dropped : draft.failed).push(holder);
  return releaseOf(draft);
}
