/** Applies the patches of remedies to a survey's input. */
import { getPath } from "../../../api/json_value.ts";
import type { KubeObject } from "../../../api/meta.ts";
import { applyStrategicMergePatch } from "../../../api/patch/strategic.ts";
import { resources } from "../../../api/resources.ts";
import { defaultFeatures } from "../../../api/versions/mod.ts";
import { must } from "../../../base/assert.ts";
import type { ManifestObject } from "../../../cluster/model/mod.ts";
import type { ClusterContents } from "../../model/contents.ts";
import { type WithObjects, withObjects } from "../../model/writes/application.ts";
import { nameOf, namespaceOf } from "../../objects/objects.ts";
import type { Workload } from "../input/application.ts";
import type { SurveySubject } from "../input/input.ts";
import { installedApplicationOf } from "../input/installed_application.ts";
import { runningApplicationOf } from "../input/running_application.ts";

/** @param isKept selects the workloads of manifests that are installed again */
export function patchedSubject(
  subject: SurveySubject,
  patches: readonly KubeObject[],
  isKept: (workload: Workload) => boolean,
): SurveySubject {
  const given = withPatches(subject.given, patches);
  const common = { ...subject, given, own: withPatches(subject.own, patches) };
  if (subject.contents !== undefined) {
    const { contents } = patchedContents(subject.contents, patches);
    return { ...common, contents, application: runningApplicationOf(given, contents.pods) };
  }
  const dropped = new Set(
    subject.application.workloads.filter((each) => !isKept(each)).map(({ object }) => nameOf(object)),
  );
  const namesOf = (list: readonly ManifestObject[]) => new Set(list.map(({ object }) => nameOf(object)));
  const ofCluster = namesOf(subject.cluster.restored).difference(namesOf(subject.cluster.objects));
  const objects = withPatches(subject.cluster.objects, patches.filter((each) => !ofCluster.has(nameOf(each))))
    .filter(({ object }) => !dropped.has(nameOf(object)));
  const restored = withPatches(
    subject.cluster.restored,
    patches.filter((each) => ofCluster.has(nameOf(each)) || isDeletion(each)),
  );
  const cluster = { ...subject.cluster, objects, restored };
  return { ...common, cluster, application: installedApplicationOf(cluster, given, subject.deleted) };
}

/** A patched workload gets new pods as in `bench --add`, and a patched budget's status no longer holds. */
export function patchedContents(contents: ClusterContents, patches: readonly KubeObject[]): WithObjects {
  const names = new Set(patches.map(nameOf));
  const targets = contents.objects.filter((each) => names.has(nameOf(each))).map((object) => ({ object, file: "" }));
  const changed = withPatches(targets, patches).map(({ object }) => object)
    .map((each) => each.kind === "PodDisruptionBudget" ? { ...each, status: {} } : each);
  const deleted = names.difference(new Set(changed.map(nameOf)));
  const objects = contents.objects.filter((each) => !deleted.has(nameOf(each)));
  return withObjects({ ...contents, objects }, changed, defaultFeatures);
}

function isDeletion(patch: KubeObject): boolean {
  return getPath(patch, "$patch") === "delete";
}

/** Applies strategic merge patches. A budget that no object has the name of is added. */
function withPatches(objects: readonly ManifestObject[], patches: readonly KubeObject[]): ManifestObject[] {
  const byName = Map.groupBy(patches, nameOf);
  const patched = objects.flatMap((each) => {
    const own = byName.get(nameOf(each.object)) ?? [];
    byName.delete(nameOf(each.object));
    if (own.some(isDeletion)) return [];
    return [{ ...each, object: own.reduce(applyPatch, each.object) }];
  });
  const added = [...byName.values()].flatMap((own) => own.slice(0, 1)).filter((each) =>
    each.kind === "PodDisruptionBudget" && !isDeletion(each)
  );
  return [
    ...patched,
    ...added.map((object) => ({
      object: { ...object, metadata: { ...object.metadata, namespace: namespaceOf(object) } },
      file: "a remedy",
    })),
  ];
}

function applyPatch(object: KubeObject, patch: KubeObject): KubeObject {
  const { type } = must(resources.find(({ kind }) => kind === object.kind), "remedies patch built-in kinds");
  return applyStrategicMergePatch(object, patch, type);
}
