/** Adds a release to a cluster's contents in Helm's stages: the first hooks meet the cluster as it is. */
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
  const prepared = main.filter((each) => isPrepared(each) && podPartOf(each) === undefined);
  const first = pre.length === 0
    ? undefined
    : await withManifests(contents, [...prepared, ...pre], { ...manifests, deleted: new Set() });
  const lasting = pre.filter((each) => !isDeletedOnSuccess(each) && !runsToCompletion(each));
  const later = await withManifests(
    contents,
    [...lasting, ...main, ...post],
    manifests,
  );
  if (first === undefined) return later;
  const hookPods = first.contents.pods.filter(({ hook }) => hook !== undefined);
  const replaced = new Set([...first.contents.replaced, ...later.contents.replaced]);
  const names = new Set(later.contents.objects.map(nameOf));
  return {
    ...later,
    refusals: new Map([...first.refusals, ...later.refusals]),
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
