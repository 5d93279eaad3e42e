/** Knows which objects of a cluster the manifests update, and lets an installation reach the end of each update. */
import type {
  Deployment,
  Node,
  Pod,
  PodDisruptionBudget,
  PodTemplateSpec,
  StatefulSet,
} from "../../../api/gen/types.ts";
import { clone, equalJson } from "../../../api/json_value.ts";
import type { KubeObject } from "../../../api/meta.ts";
import { isPodTerminal } from "../../../api/pods.ts";
import type { ClusterDescription } from "../../engine/experiment_file/types.ts";
import { restoredOwnerOf } from "../../input/completion/restored_pods.ts";
import { followsManifest } from "../../input/field_origins.ts";
import type { Input, SourceObject } from "../../input/types.ts";
import { isNodeUnready } from "../../model/contents.ts";
import { isUpdatedByHand } from "../../model/placement/rollouts.ts";
import { keepsPods } from "../../model/writes/template_changes.ts";
import { type ObjectUpdate, updateOf } from "../../model/writes/updated_objects.ts";
import { type Assumption, assumption } from "../../objects/assumption.ts";
import { nameOf, ofKind, podPartOf } from "../../objects/objects.ts";
import { Owners, ownerText } from "../../objects/owners.ts";

export interface WorkloadUpdate extends Pick<ObjectUpdate, "before" | "kept" | "unsure"> {
  /** The template of the completed manifest, if the present pods come from it and therefore stay. */
  readonly unchangedTemplate: PodTemplateSpec | undefined;
  readonly hadPods: boolean;
  /** The workload's pods in the dump. */
  readonly pods: readonly Pod[];
  /** The nodes that are not ready, and have one of its pods. */
  readonly unreadyHosts: readonly string[];
}

/** Returns the updates by the names of their objects. @param cluster has the completed manifests */
export function updatesOf(manifests: Input, dump: Input, cluster: ClusterDescription): Map<string, WorkloadUpdate> {
  const dumped = byName(dump.objects);
  const restored = byName(cluster.restored);
  const completed = byName(cluster.objects);
  const all = [...dumped.values()];
  const owners = new Owners(all);
  const pods = Map.groupBy(
    ofKind<Pod>(all, "Pod").filter((pod) => !isPodTerminal(pod)),
    (pod) => ownerText(owners.of(pod)),
  );
  const unready = new Set(ofKind<Node>(all, "Node").filter(isNodeUnready).map(({ metadata }) => metadata?.name));
  const updates = new Map<string, WorkloadUpdate>();
  const sources: readonly SourceObject[] = manifests.objects;
  for (const { object: manifest, written } of sources) {
    const name = nameOf(manifest);
    const before = restored.get(name);
    if (before === undefined || !followsManifest(manifest)) continue;
    const { object, kept, unsure } = updateOf(manifest, before, { keepsEdits: true, written });
    const isUnchanged = keepsPods(object, dumped.get(name) ?? {}, dump.valueHashes?.get(name));
    const hosts = new Set(pods.get(name)?.flatMap(({ spec }) => spec?.nodeName ?? []));
    updates.set(name, {
      before,
      kept,
      unsure,
      unchangedTemplate: isUnchanged ? podPartOf(completed.get(name) ?? {})?.pod : undefined,
      pods: pods.get(name) ?? [],
      hadPods: hosts.size > 0,
      unreadyHosts: [...hosts.intersection(unready)],
    });
  }
  return updates;
}

function byName(objects: Input["objects"]): Map<string, KubeObject> {
  return new Map(objects.map(({ object }) => [nameOf(object), object]));
}

/** The workload may have got a remedy's patch since its update was found. */
export function changesTemplate(workload: KubeObject, { unchangedTemplate }: WorkloadUpdate): boolean {
  return !equalJson(podPartOf(workload)?.pod, unchangedTemplate);
}

/** Whether the old pods stay until somebody deletes them or resumes the update. */
export function isHeld(workload: KubeObject): boolean {
  return workload.kind === "ReplicaSet" || isUpdatedByHand(workload);
}

/** Returns the cluster in which each changed template replaces all pods, and an unchanged one replaces none. */
export function withFinishingUpdates(
  cluster: ClusterDescription,
  updates: ReadonlyMap<string, WorkloadUpdate> = new Map(),
): ClusterDescription {
  const recreated = new Set<string | undefined>();
  const objects = cluster.objects.map((each) => {
    const update = updates.get(nameOf(each.object));
    const earlier = update && podPartOf(update.before)?.pod;
    if (update === undefined || earlier === undefined) return each;
    // The cast is safe, because a field is written only in the kinds that have it.
    const object = clone(each.object) as Deployment & StatefulSet;
    const { spec } = object;
    if (spec === undefined) return each;
    // The dump's template has placeholders for its values, so the manifest's would start a rollout.
    if (!changesTemplate(object, update)) spec.template = earlier;
    else if (object.kind === "ReplicaSet") recreated.add(nameOf(object));
    else if (spec.paused) spec.paused = false;
    else if (isHeld(object)) spec.updateStrategy = { type: "RollingUpdate" };
    return { ...each, object };
  });
  const restored = cluster.restored.filter(({ object }) =>
    !recreated.has(nameOf(object)) && !recreated.has(restoredOwnerOf(object))
  );
  return { ...cluster, objects, restored };
}

/** The simulated controller counts each budget anew, and knows nothing of an operator's scale or a pending eviction. */
export function recountedBudgetsOf({ objects }: Input): Assumption[] {
  return ofKind<PodDisruptionBudget>(objects.map(({ object }) => object), "PodDisruptionBudget")
    .filter(({ status }) => status?.observedGeneration || status?.conditions?.length)
    .map((budget) => {
      const now = budget.status?.disruptionsAllowed ? "" : " In the dump it allows no eviction.";
      return assumption("dump-adapted", budget, "status", `It is counted anew once the manifests are installed.${now}`);
    });
}
