/** Gathers the remarks on an installation and on the placement that follows it, for `bench` and for the survey. */
import { isBeingDeleted } from "../../api/meta.ts";
import { claimKeysOf } from "../../api/volume_binding.ts";
import { keyOf, splitKey } from "../../client/cache.ts";
import { exceeds, requestsOf, resourcesOf, sumOf } from "../model/amounts.ts";
import { type ClusterPod, isFailing } from "../model/contents.ts";
import { replacedInjectionRemarks } from "../model/injection_doubts.ts";
import {
  evictionPolicyRemarks,
  replacementPolicyRemarks,
  withoutDeniers,
} from "../model/installation/unmodelled_admission.ts";
import { judgeControlPlane } from "../model/placement/control_plane.ts";
import { neighbourRemarks, temporaryUseRemarks } from "../model/placement/neighbours.ts";
import type { CapacityScenario } from "../model/placement/scenario.ts";
import { isDeletionByUpdate, type Remark, remarkOn } from "../model/remark.ts";
import { defaultsRemarks } from "../model/uncertain_defaults.ts";
import { claimKeysWithStandInClass } from "../model/volumes.ts";
import { nameOf, objectText, ofKind } from "../objects/objects.ts";
import { ownerText } from "../objects/owners.ts";
import { attachedDiskRemarks } from "./attached_disks.ts";
import { type JudgedPod, judgedPodsOf, type Result } from "./outcomes.ts";
import { sharedDiskRemarks } from "./shared_disks.ts";
import { assumesStorage, uncheckedStorageRemarks } from "./unchecked_storage.ts";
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
  const hasUnfit = pods.some(({ outcome }) => outcome === "unfit");
  const allRemarks = [
    controlPlaneRemarks(scenario),
    scenario.remarks,
    simulation.provisioner.remarks,
    terminatingClaimRemarks(scenario, result, pods),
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
    sharedDiskRemarks(scenario, simulation, added, scenario.applied.size > 0 ? waiting : []),
    volumeDriverRemarks(contents, simulation, starting, moving),
    attachedDiskRemarks(contents, simulation, [...starting, ...moving]),
    uncheckedStorageRemarks(scenario, [...starting, ...moving]),
    remarkOn(
      "unknown",
      "rollout-may-stick",
      result.stuckRollouts ?? [],
    ),
    result.neighbours === undefined ? [] : neighbourRemarks(result.neighbours),
    hasUnfit && scenario.added.size > 0 ? temporaryUseRemarks(scenario) : [],
    hasUnfit && scenario.applied.size > 0 ? unblockedPodRemarks(scenario, pods) : [],
  ].flat();
  const hasRefusedPod = pods.some(({ outcome, heldBy }) => outcome === "unfit" && heldBy === "admission");
  return withoutDeniers(allRemarks, hasRefusedPod);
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

/**
 * The simulation places other workloads' pending pods before the application's. The scheduler may retry an
 * unschedulable one only minutes later, and a pod with a claim of the stand-in class may start elsewhere or never.
 */
function unblockedPodRemarks({ applied, contents }: CapacityScenario, pods: readonly JudgedPod[]): Remark[] {
  const withStandInClass = claimKeysWithStandInClass(contents.objects);
  const placed = pods.filter(({ outcome }) => outcome === "placed").map(({ source }) => source)
    .filter(({ pod, owner }) => !applied.has(ownerText(owner)) && claimKeysOf(pod).length > 0);
  const { guessed = [], known = [] } = Object.groupBy(
    placed,
    ({ pod }) => claimKeysOf(pod).some((key) => withStandInClass.has(key)) ? "guessed" : "known",
  );
  const unschedulable = known.filter(({ pod }) =>
    pod.status?.conditions?.some(({ type, status }) => type === "PodScheduled" && status === "False")
  );
  const ownersOf = (all: readonly ClusterPod[]) => new Set(all.map(({ owner }) => ownerText(owner)));
  return [
    ...remarkOn("fits", "neighbour-placed-first", ownersOf(unschedulable)),
    ...remarkOn("fits", "neighbour-storage-lacking", ownersOf(guessed)),
  ].map((each) => ({ ...each, doubtsRefusal: "of pods" }));
}

/** A dump does not show why a pod is not ready, so no answer can say whether applying the manifests repairs it. */
function unreadyPodRemarks({ contents, applied }: CapacityScenario): Remark[] {
  const unready = [...contents.pods, ...contents.replaced]
    .filter((each) => applied.has(ownerText(each.owner)) && !isBeingDeleted(each.pod) && isFailing(each));
  return remarkOn("fits", "recovery-unchecked", new Set(unready.map(({ owner }) => ownerText(owner))));
}

/** Returns whether a remark limits a fit so much that the text keeps it beside the verdict. */
export function limitsFit(remark: { readonly code: string }): boolean {
  return assumesStorage(remark) || ["recovery-unchecked", "claim-taken-to-stay"].includes(remark.code) ||
    isDeletionByUpdate(remark);
}

function controlPlaneRemarks({ contents, removedNodes }: CapacityScenario): Remark[] {
  const remark = judgeControlPlane(contents, removedNodes, "removed");
  if (remark === null) return [];
  if (remark.verdict === "fits") return [remark];
  return [remark, { code: "control-plane-assumed", verdict: remark.verdict, about: [] }];
}

/**
 * The model does not make a deleted claim again, as a StatefulSet does, so it cannot tell whether such a pod returns.
 * The claims of a stuck rollout are named too, because the advice to remove an old pod first would delete their data.
 * So are the application's claims, since applying it does not stop their deletion.
 */
function terminatingClaimRemarks(
  { contents, applied }: CapacityScenario,
  { stuckRollouts = [] }: Result,
  pods: readonly JudgedPod[],
): Remark[] {
  const waiting = pods.filter(({ outcome, source }) => outcome === "unfit" && source.owner.kind === "StatefulSet");
  const needed = new Set(waiting.flatMap(({ source }) => claimKeysOf(source.pod)));
  const stuck = new Set(stuckRollouts);
  const mounting = [
    ...[...contents.pods, ...contents.replaced].filter(({ owner }) => stuck.has(ownerText(owner))),
    ...contents.pods.filter(({ owner }) => applied.has(ownerText(owner))),
  ];
  const used = needed.union(new Set(mounting.flatMap(({ pod }) => claimKeysOf(pod))));
  const claims = ofKind(contents.objects, "PersistentVolumeClaim")
    .filter((each) =>
      each.metadata?.deletionTimestamp !== undefined && (used.has(keyOf(each)) || applied.has(nameOf(each)))
    );
  const doubtsRefusal = claims.some((each) => needed.has(keyOf(each)));
  return remarkOn("unknown", "claim-made-again", claims.map(nameOf)).map((each) => ({ ...each, doubtsRefusal }));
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
  return remarkOn("unknown", "disk-not-stated", needing.map(({ source }) => ownerText(source.owner)))
    .map((each) => ({ ...each, doubtsRefusal: !failsAnyway }));
}
