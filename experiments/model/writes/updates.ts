/** Says what manifests do to the objects that the cluster has already, and plans the rollouts of the workloads. */
import type { KubeObject } from "../../../api/meta.ts";
import { ValueError } from "../../../base/values/mod.ts";
import { isJobFinished } from "../../../controllers/core/job_observation.ts";
import type { ApiRules } from "../../input/api_rules.ts";
import type { Input, SourceObject } from "../../input/types.ts";
import { storageKinds } from "../../input/value_hashes.ts";
import { isBuiltIn, nameOf } from "../../objects/objects.ts";
import { ownerText } from "../../objects/owners.ts";
import { replicasOf } from "../../objects/workloads.ts";
import type { ClusterContents } from "../contents.ts";
import { isHook } from "../helm/hooks.ts";
import { canRollOut } from "../placement/rollouts.ts";
import { type Mention, type Remark, remarkAbout, remarkOn } from "../remark.ts";
import { changedValueOf, keepsPods } from "./template_changes.ts";
import { type ObjectUpdate, updateOf } from "./updated_objects.ts";

/** Returns what each manifest does to the cluster's object of its name, if there is one. */
export function objectUpdatesOf(
  manifests: readonly SourceObject[],
  present: ReadonlyMap<string, KubeObject>,
  keepsEdits: boolean,
): Map<KubeObject, ObjectUpdate> {
  return new Map(manifests.flatMap(({ object, written }) => {
    const before = present.get(nameOf(object));
    // Helm deletes a hook before it creates it again.
    if (before === undefined || before.apiVersion !== object.apiVersion || isHook(object)) return [];
    return [[object, updateOf(object, before, { keepsEdits, written })] as const];
  }));
}

export function unchangedWorkloadsOf(updates: readonly ObjectUpdate[], { valueHashes }: Input): Set<string> {
  const unchanged = updates.filter(({ object, before }) => keepsPods(object, before, valueHashes?.get(nameOf(object))));
  return new Set(unchanged.map(({ object }) => nameOf(object)));
}

/** @param immutable the API's explanation for each update that it finds invalid, by name */
export function invalidUpdatesOf(
  updates: readonly ObjectUpdate[],
  immutable: ReadonlyMap<string, string>,
  { valueHashes }: Input,
  rules: ApiRules,
): Mention[] {
  return updates.flatMap(({ object, before }) => {
    const name = nameOf(object);
    // The apiserver gets placeholders for the free text, which is immutable in these kinds.
    const isFixed = object.kind === "Job" || storageKinds.includes(object.kind ?? "");
    const changed = isFixed ? changedValueOf(object, before, valueHashes?.get(name)) : undefined;
    const reason = changed === undefined ? immutable.get(name) : `an update cannot change ${changed}`;
    return reason === undefined || isSketch(before, rules)
      ? []
      : { object: name, reason: `${name} is invalid: ${reason}` };
  });
}

/** Returns whether an object was written by hand, and so briefly that no cluster can hold it as it is. */
function isSketch(object: KubeObject, rules: ApiRules): boolean {
  if (object.metadata?.uid !== undefined) return false;
  try {
    rules.validate(object);
    return false;
  } catch (error) {
    if (error instanceof ValueError) return true;
    throw error;
  }
}

interface Update {
  readonly present: ReadonlyMap<string, KubeObject>;
  readonly before: ClusterContents;
  /** The names of the workloads whose pods stay as they are. */
  readonly unchanged: ReadonlySet<string>;
  readonly playsRollouts: boolean;
}

/** Returns the new versions of the workloads whose rollouts are played, by name, and remarks on the other updates. */
export function rolloutsOf(
  applied: readonly KubeObject[],
  { present, before, unchanged, playsRollouts }: Update,
): { readonly rollouts: ReadonlyMap<string, KubeObject>; readonly remarks: readonly Remark[] } {
  const withPods = new Set(before.pods.map(({ owner }) => ownerText(owner)));
  const changed = applied.filter((each) =>
    /^(Deployment|StatefulSet|DaemonSet)$/.test(each.kind ?? "") && !unchanged.has(nameOf(each)) &&
    (withPods.has(nameOf(each)) || present.has(nameOf(each)) && replicasOf(each) > 0)
  );
  const played = changed.filter((each) => playsRollouts && canRollOut(each, present.get(nameOf(each))));
  const rollouts = new Map(played.map((each) => [nameOf(each), each]));
  const finished = applied.filter((each) =>
    each.kind === "Job" && !isHook(each) && isJobFinished(present.get(nameOf(each)) ?? {})
  );
  const remarks = [
    ...remarkOn("surge-unchecked", changed.map(nameOf).filter((name) => withPods.has(name) && !rollouts.has(name))),
    // Neither Helm nor kubectl creates such a Job again, so its pods may need no room.
    ...remarkOn("recreated", finished.map(nameOf)).map((each): Remark => ({ ...each, doubtsRefusal: "of pods" })),
  ];
  return { rollouts, remarks };
}

/** The API refuses updates for more reasons than are modelled, so the summary of one says how to ask the API. */
export function uncomparedRemark(given: readonly KubeObject[], cluster: readonly KubeObject[]): Remark {
  // The reader removes the contents of these kinds, and of custom resources.
  const kinds = new Set(cluster.filter(isBuiltIn).map(({ kind }) => kind)).difference(new Set(["Secret", "ConfigMap"]));
  const others = given.filter((each) => !isHook(each) && (!isBuiltIn(each) || !kinds.has(each.kind)));
  return remarkAbout("update-partly-checked", others.map((each) => ({ object: nameOf(each) })));
}
