/** Generates an upgrade that follows a failed revision, or whose chart lacks an object or a field of an earlier one. */
import type { KubeObject } from "../../../api/meta.ts";
import { must } from "../../../base/assert.ts";
import { podPartOf } from "../../../experiments/objects/objects.ts";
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

/** The installation fails in its hook, and leaves only that. Helm then runs the hooks of an upgrade. */
function withFailedInstallation(draft: ReleaseDraft): Release {
  draft.mayBeUnknown = true;
  const sizes = pick(draft.random, [["100m", "5"], ["5", "100m"]]);
  // A shared hook must not hide the one that only an upgrade runs.
  const events = pick(draft.random, ["pre-install", "pre-install,pre-upgrade"]);
  const first = asHook(draft.task("prepare", sizes[0] ?? ""), events);
  draft.dropped.push(first);
  draft.hooks.push(first, asHook(draft.task("migrate", sizes[1] ?? ""), "pre-upgrade"));
  return releaseOf(draft);
}

/** A merge on the client removes only what the deployed revision had. */
function withFailedField(draft: ReleaseDraft): Release {
  draft.mayBeUnknown = true;
  const sidecar = { name: "sidecar", image: "app", resources: { requests: { cpu: "5" } } };
  const addsSidecar = draft.random.int(2) === 0;
  draft.failedEdit = (workload) => {
    const spec = must(podPartOf(workload)?.pod.spec, "it is a workload");
    if (addsSidecar) spec.containers.push(sidecar);
    else spec.nodeSelector = { ...spec.nodeSelector, absent: "true" };
  };
  return releaseOf(draft);
}

/** The autoscaler's minimum does not fit, and the upgrade deletes it. */
function withDroppedAutoscaler(draft: ReleaseDraft): Release {
  draft.mayNeedDeletion = true;
  // Helm 4 would refuse to overwrite a number that the autoscaler has changed.
  draft.earlierShape = { ...draft.shape, replicas: 4 };
  draft.shape = { ...draft.shape, cpu: "1500m" };
  const scaleTargetRef = { apiVersion: "apps/v1", kind: draft.kind, name: draft.name };
  const spec = { scaleTargetRef, minReplicas: 4, maxReplicas: 9 };
  draft.dropped.push(draft.object("autoscaling/v2 HorizontalPodAutoscaler", draft.name, { spec }));
  return releaseOf(draft);
}

/** The chart hands its replicas to a new or present autoscaler. They drop to 1, and a quota may refuse their return. */
function withHandedOverReplicas(draft: ReleaseDraft): Release {
  draft.mayBeUnknown = draft.keepsAnnotation = true;
  draft.earlierShape = { ...draft.shape, replicas: 4 };
  draft.shape = { ...draft.shape, replicas: undefined };
  const scaleTargetRef = { apiVersion: "apps/v1", kind: draft.kind, name: draft.name };
  const spec = { scaleTargetRef, minReplicas: 4, maxReplicas: 9 };
  const isNew = draft.random.int(2) === 0;
  (isNew ? draft.added : draft.others).push(
    draft.object("autoscaling/v2 HorizontalPodAutoscaler", draft.name, { spec }),
  );
  const hard = { pods: pick(draft.random, ["2", "2", "9"]) };
  draft.rules.push(draft.object("v1 ResourceQuota", "quota", { spec: { hard } }));
  return releaseOf(draft);
}

/** No revision states the replicas, so they stay with their autoscaler and nothing is in doubt. */
function withAutoscaledReplicas(draft: ReleaseDraft): Release {
  draft.keepsAnnotation = true;
  draft.earlierShape = draft.shape = { ...draft.shape, cpu: "500m", replicas: undefined };
  const scaleTargetRef = { apiVersion: "apps/v1", kind: draft.kind, name: draft.name };
  const spec = { scaleTargetRef, minReplicas: 3, maxReplicas: 9 };
  draft.others.push(draft.object("autoscaling/v2 HorizontalPodAutoscaler", draft.name, { spec }));
  return releaseOf(draft);
}

const specialCases = [
  withPendingLeftover,
  withFailedInstallation,
  withFailedField,
  withDroppedAutoscaler,
  withHandedOverReplicas,
  withAutoscaledReplicas,
];

export function randomFailedUpgrade(seed: number): Release {
  const draft = new ReleaseDraft(seed, seed % 2 === 0 ? "Deployment" : "StatefulSet");
  const { random } = draft;
  draft.earlierShape = { ...draft.shape, cpu: "250m", replicas: 1 };
  draft.shape = { ...draft.earlierShape, replicas: 2 };
  draft.isNeverPiped = true;
  const special = specialCases[seed % 9];
  if (special !== undefined) return special(draft);
  const isNeeded = draft.mayNeedDeletion = random.int(3) > 0;
  const holder = pick(random, holders)(draft, isNeeded);
  (random.int(3) === 0 ? draft.dropped : draft.failed).push(holder);
  return releaseOf(draft);
}
