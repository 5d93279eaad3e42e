/** Finds the objects that a release's pods need at a time when Helm has not created them yet, or has deleted them as hooks. */
import { getPath, items } from "../../../api/json_value.ts";
import type { KubeObject } from "../../../api/meta.ts";
import { claimKeysOf } from "../../../api/volume_binding.ts";
import { splitKey } from "../../../client/cache.ts";
import { referencesOf } from "../../input/completion/stand_ins.ts";
import { nameOf, namespaceOf, objectText, podPartOf } from "../../objects/objects.ts";
import { replicasOf } from "../../objects/workloads.ts";
import type { ClusterContents } from "../contents.ts";
import { type Mention, type Remark, remarkOn } from "../remark.ts";
import { isDeletedOnSuccess, runsToCompletion, stepsOf } from "./hooks.ts";
import type { Release } from "./releases.ts";

/** Returns the names of the objects without which a pod, or the pods of a workload, do not start. */
export function namesUsedBy(object: KubeObject): string[] {
  const stated = podPartOf(object)?.pod.spec;
  if (stated === undefined) return [];
  // A StatefulSet's claim template takes the place of the volume with its name.
  const templates = items(getPath(object, "spec", "volumeClaimTemplates"));
  const replaced = new Set(templates.map((each) => getPath(each, "metadata", "name")));
  const spec = { ...stated, volumes: stated.volumes?.filter(({ name }) => !replaced.has(name)) ?? [] };
  const namespace = namespaceOf(object);
  const claims = claimKeysOf({ metadata: object.metadata ?? {}, spec });
  return [
    objectText("namespace", { name: namespace }),
    objectText("priorityclass", { name: spec.priorityClassName ?? "" }),
    ...claims.map((key) => objectText("persistentvolumeclaim", splitKey(key))),
    objectText("runtimeclass", { name: spec.runtimeClassName ?? "" }),
    objectText("serviceaccount", { namespace, name: spec.serviceAccountName ?? "" }),
    ...referencesOf(spec).map(({ kind, name }) => objectText(kind.toLowerCase(), { namespace, name })),
  ];
}

/** Returns the names of the objects that a pod with a node shows to exist. */
export function namesInUse(pods: ClusterContents["pods"]): Set<string> {
  return new Set(pods.filter(({ from }) => from !== null).flatMap(({ pod }) => namesUsedBy(pod)));
}

/** @param given all objects of `--add`, of which those outside the release are taken to be applied first */
export function prerequisiteRemarks(
  release: Release,
  given: readonly KubeObject[],
  contents: ClusterContents,
): Remark[] {
  const { pre, main, post } = stepsOf([...release.objects], release.isUpgrade);
  const outside = given.filter((each) => !release.objects.has(each));
  const present = new Set([...contents.objects, ...outside].map(nameOf)).union(namesInUse(contents.pods));
  // Helm needs the release's namespace before any hook.
  present.add(objectText("namespace", { name: release.namespace }));
  const future = new Map([...release.objects].map((each) => [nameOf(each), each]));
  const deleted = new Set<string>();
  const lacking: Record<"early" | "perhapsEarly" | "afterHook", Mention[]> = {
    early: [],
    perhapsEarly: [],
    afterHook: [],
  };

  function create(object: KubeObject): void {
    present.add(nameOf(object));
    deleted.delete(nameOf(object));
  }

  function start(workload: KubeObject): void {
    for (const name of replicasOf(workload) === 0 ? [] : namesUsedBy(workload)) {
      const need = { object: name, workload: nameOf(workload) };
      if (deleted.has(name)) lacking.afterHook.push({ ...need, reason: "a hook that is deleted on success" });
      const kind = future.get(name)?.kind;
      if (kind === undefined || present.has(name)) continue;
      lacking[release.isUpgrade && !contents.listedKinds.has(kind) ? "perhapsEarly" : "early"].push(need);
    }
  }

  function run(hooks: readonly KubeObject[]): void {
    for (const hook of hooks) {
      create(hook);
      if (runsToCompletion(hook)) start(hook);
    }
    for (const hook of hooks.filter(isDeletedOnSuccess)) deleted.add(nameOf(hook));
  }

  run(pre);
  main.forEach(create);
  run(post);
  main.filter((each) => podPartOf(each) !== undefined).forEach(start);
  return [
    ...remarkOn("needed-before-creation", lacking.early),
    ...remarkOn("needed-from-earlier-revision", lacking.perhapsEarly),
    // The output of Helm may go to kubectl, which deletes no hook.
    ...remarkOn(release.isRendered ? "needed-hook-deleted" : "not-modelled", lacking.afterHook),
  ];
}
