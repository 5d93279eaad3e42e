/** Adds a release to a cluster's contents in Helm's stages: the first hooks meet the cluster as it is. */
import { getPath } from "../../../api/json_value.ts";
import type { KubeObject } from "../../../api/meta.ts";
import { nameOf, podPartOf } from "../../objects/objects.ts";
import type { ClusterContents } from "../contents.ts";
import { isDeletedOnSuccess, runsToCompletion, type Steps } from "../helm/hooks.ts";
import { type Manifests, withManifests, type WithObjects } from "../writes/application.ts";

/** @param isPrepared whether an object of the main step exists before the first hook, as a stand-in does */
export async function withSteps(
  contents: ClusterContents,
  { pre, main, post }: Steps,
  isPrepared: (object: KubeObject) => boolean,
  manifests: Manifests,
): Promise<WithObjects> {
  const lasting = pre.filter((each) => !isDeletedOnSuccess(each) && each.kind !== "Pod").map(finished);
  const later = await withManifests(contents, [...lasting, ...main, ...post], manifests);
  if (pre.length === 0) return later;
  const prepared = main.filter((each) => isPrepared(each) && podPartOf(each) === undefined);
  const first = await withManifests(contents, [...prepared, ...pre], { ...manifests, deleted: new Set() });
  const hookPods = first.contents.pods.filter(({ hook }) => hook !== undefined);
  const replaced = new Set([...first.contents.replaced, ...later.contents.replaced]);
  const names = new Set(later.contents.objects.map(nameOf));
  return {
    ...later,
    refusals: new Map([...first.refusals, ...later.refusals]),
    unsure: [...first.unsure, ...later.unsure],
    contents: {
      ...later.contents,
      pods: [
        ...hookPods.map((each) => ({ ...each, hook: "pre" as const })),
        ...later.contents.pods.filter((each) => !replaced.has(each)),
      ],
      replaced: [...replaced],
      // The pods of the first hooks need their claims, also those that are deleted afterwards.
      objects: [...first.contents.objects.filter((each) => !names.has(nameOf(each))), ...later.contents.objects],
    },
  };
}

/** A Job that has run has no pods, but still counts against a quota of Jobs. */
function finished(hook: KubeObject): KubeObject {
  if (!runsToCompletion(hook)) return hook;
  return Object.assign({}, hook, { spec: { template: getPath(hook, "spec", "template"), parallelism: 0 } });
}
