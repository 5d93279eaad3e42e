/** Gathers the remarks on an installation and on the placement that follows it, for `bench` and for the survey. */
import { isBeingDeleted } from "../../api/meta.ts";
import { claimKeysOf } from "../../api/volume_binding.ts";
import { keyOf, splitKey } from "../../client/cache.ts";
import { exceeds, requestsOf, resourcesOf, sumOf } from "../model/amounts.ts";
import { type ClusterPod, isFailing } from "../model/contents.ts";
import { replacedInjectionRemarks } from "../model/injection_doubts.ts";
import { evictionPolicyRemarks, replacementPolicyRemarks } from "../model/installation/unmodelled_admission.ts";
import { judgeControlPlane } from "../model/placement/control_plane.ts";
import type { CapacityScenario } from "../model/placement/scenario.ts";
import { type Remark, remarkAbout, remarkOn } from "../model/remark.ts";
import { defaultsRemarks } from "../model/uncertain_defaults.ts";
import { nameOf, objectText, ofKind } from "../objects/objects.ts";
import { ownerText } from "../objects/owners.ts";
import { attachedDiskRemarks } from "./attached_disks.ts";
import { type JudgedPod, judgedPodsOf, type Result } from "./outcomes.ts";
import { sharedDiskRemarks } from "./shared_disks.ts";
import { uncheckedStorageRemarks } from "./unchecked_storage.ts";
import { volumeDriverRemarks } from "./volume_drivers.ts";

export function remarksOnResult(
  scenario: CapacityScenario,
  result: Result,
  pods: readonly JudgedPod[] = judgedPodsOf(result),
): readonly Remark[] {
  const { contents } = scenario;
  const { simulation } = result;
  const replaced = pods.filter(({ isEvicted, state }) => isEvicted && state !== "gone");
  const replacements = replaced.filter(({ state }) => state === "bound");
  const created = pods.filter(({ isEvicted, source, state }) =>
    scenario.added.has(source) || scenario.rollouts.successors.has(source) || isEvicted && state !== "gone"
  );
  const added = [...scenario.added, ...[...scenario.rollouts.successors].map(([each, pod]) => ({ ...each, pod }))];
  const moved = new Set([...replaced, ...pods.filter(({ outcome }) => outcome === "moved")]);
  // A preempted pod is deleted, and not evicted.
  const drained = pods.filter(({ isEvicted, source }) => isEvicted && !simulation.nodes.has(source.from ?? ""));
  const waiting = waitingPodsOf(scenario, pods);
  const starting = [...added, ...waiting];
  const moving = [...moved].map(({ source, pod }) => ({ ...source, pod }));
  return [
    controlPlaneRemarks(scenario),
    scenario.remarks,
    simulation.provisioner.remarksOn([...simulation.nodes.values()]),
    terminatingClaimRemarks(scenario, pods),
    replacementPolicyRemarks(contents.objects, replacements.map(({ pod }) => pod)),
    defaultsRemarks(contents, {
      replacements: replacements.map(({ source }) => source),
      created: created.map(({ source }) => source),
      added,
    }),
    replacedInjectionRemarks(contents.pods, replaced.map(({ source }) => source), scenario.remarks),
    evictionPolicyRemarks(contents.objects, drained.map(({ pod }) => pod)),
    unreadyPodRemarks(scenario),
    unstatedDiskRemarks(scenario, result, pods),
    sharedDiskRemarks(scenario, simulation, added, [...scenario.applied.size > 0 ? waiting : [], ...moving]),
    volumeDriverRemarks(contents, simulation, starting, moving),
    attachedDiskRemarks(contents, simulation, [...starting, ...moving]),
    uncheckedStorageRemarks(scenario, [...starting, ...moving]),
    remarkOn("rollout-may-stick", result.stuckRollouts ?? []),
    remarkOn("neighbour-may-start", result.neighbours ?? []),
  ].flat();
}

/** Returns the input's pods that have yet to mount their volumes. With `--add`, only those count that belong to the application or use its claims. */
function waitingPodsOf({ added, applied }: CapacityScenario, pods: readonly JudgedPod[]): ClusterPod[] {
  if (applied.size === 0) return pods.filter(({ outcome }) => outcome === "placed").map(({ source }) => source);
  const isOfApplication = ({ pod, owner }: ClusterPod) =>
    applied.has(ownerText(owner)) ||
    claimKeysOf(pod).some((key) => applied.has(objectText("persistentvolumeclaim", splitKey(key))));
  return pods.filter(({ outcome, source }) =>
    outcome === "placed" || outcome === "unchanged" && source.pod.status?.phase === "Pending"
  )
    .map(({ source }) => source).filter((each) => !added.has(each) && isOfApplication(each));
}

/** A dump does not show why a pod is not ready, so no answer can say whether applying the manifests repairs it. */
function unreadyPodRemarks({ contents, applied }: CapacityScenario): Remark[] {
  const unready = [...contents.pods, ...contents.replaced]
    .filter((each) => applied.has(ownerText(each.owner)) && !isBeingDeleted(each.pod) && isFailing(each));
  return remarkOn("recovery-unchecked", new Set(unready.map(({ owner }) => ownerText(owner))));
}

function controlPlaneRemarks({ contents, removedNodes }: CapacityScenario): Remark[] {
  const remark = judgeControlPlane(contents, removedNodes, "removed");
  if (remark === null) return [];
  if (remark.verdict === "fits") return [remark];
  return [remark, remarkAbout("control-plane-assumed", [])];
}

/**
 * The model does not make a deleted claim again, as a StatefulSet does, so it cannot tell whether such a pod returns.
 * The application's claims are named too, since applying it does not stop their deletion.
 */
function terminatingClaimRemarks(
  { contents, applied }: CapacityScenario,
  pods: readonly JudgedPod[],
): Remark[] {
  const waiting = pods.filter(({ outcome, source }) => outcome === "unfit" && source.owner.kind === "StatefulSet");
  const needed = new Set(waiting.flatMap(({ source }) => claimKeysOf(source.pod)));
  const mounting = contents.pods.filter(({ owner }) => applied.has(ownerText(owner)));
  const used = needed.union(new Set(mounting.flatMap(({ pod }) => claimKeysOf(pod))));
  const claims = ofKind(contents.objects, "PersistentVolumeClaim")
    .filter((each) =>
      each.metadata?.deletionTimestamp !== undefined && (used.has(keyOf(each)) || applied.has(nameOf(each)))
    );
  const doubtsRefusal = claims.some((each) => needed.has(keyOf(each)));
  return remarkOn("claim-made-again", claims.map(nameOf)).map((each) => ({ ...each, doubtsRefusal }));
}

/** Every real node has a disk, so generated or hand-written nodes that state none say nothing about it. */
function unstatedDiskRemarks(
  { contents }: CapacityScenario,
  { simulation, candidates }: Result,
  pods: readonly JudgedPod[],
): Remark[] {
  const sizes = (candidates ?? [...simulation.nodes.values()]).map(resourcesOf);
  if ([...contents.nodes.map(resourcesOf), ...sizes].some((size) => size["ephemeral-storage"])) return [];
  const unfit = pods.filter(({ outcome }) => outcome === "unfit");
  const needing = unfit.filter(({ pod }) => requestsOf(pod)["ephemeral-storage"]);
  if (needing.length === 0) return [];
  // A search can add nodes, and hooks run one at a time.
  const together = candidates === undefined ? unfit.filter(({ source }) => source.hook === undefined) : [];
  const failsAnyway = exceeds(sumOf(together.map(({ pod }) => requestsOf(pod))), sumOf(sizes)) ||
    unfit.some(({ pod, heldBy }) => heldBy === "admission" || sizes.every((size) => exceeds(requestsOf(pod), size)));
  return remarkOn("disk-not-stated", needing.map(({ source }) => ownerText(source.owner)))
    .map((each) => ({ ...each, doubtsRefusal: !failsAnyway }));
}
