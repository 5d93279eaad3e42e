/** Finds the objects that a release's pods need at a time when Helm has not created them yet, or has deleted them. */
import type { Pod } from "../../../api/gen/types.ts";
import { getPath, items } from "../../../api/json_value.ts";
import type { KubeObject } from "../../../api/meta.ts";
import { controllerOf } from "../../../api/pods.ts";
import { claimKeysOf } from "../../../api/volume_binding.ts";
import { splitKey } from "../../../client/cache.ts";
import { isJobFinished } from "../../../controllers/core/job_observation.ts";
import { referencesOf } from "../../input/completion/stand_ins.ts";
import { claimsOf, nameOf, namespaceOf, objectText, ofKind, podPartOf } from "../../objects/objects.ts";
import { ownerText } from "../../objects/owners.ts";
import { mayCreate } from "../../objects/rights.ts";
import { replicasOf } from "../../objects/workloads.ts";
import type { ClusterContents } from "../contents.ts";
import { type Mention, type Remark, remarkOn } from "../remark.ts";
import { isStorageObject } from "../volumes.ts";
import { collectedClaimsOf } from "./deletions.ts";
import { isDeletedBeforeCreation, isDeletedOnSuccess, isHook, runsToCompletion, stepsOf } from "./hooks.ts";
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
  cluster: readonly KubeObject[],
) {
  const { pre, main, post } = stepsOf([...release.objects], release.isUpgrade);
  const inUse = namesInUse(contents.pods);
  const outside = given.filter((each) => !release.objects.has(each));
  const present = new Set([...contents.objects, ...outside].map(nameOf)).union(inUse);
  // Helm needs the release's namespace before any hook.
  present.add(objectText("namespace", { name: release.namespace }));
  const earlier = new Map(cluster.map((each) => [nameOf(each), each]));
  const future = new Map([...release.objects].map((each) => [nameOf(each), each]));
  /** The names of the objects that Helm has deleted, each with the list of such objects that a pod needs. */
  const deleted = new Map<string, Mention[]>();
  const lacking: Record<"early" | "perhapsEarly" | "afterHook" | "afterUpgrade", Mention[]> = {
    early: [],
    perhapsEarly: [],
    afterHook: [],
    afterUpgrade: [],
  };

  function create(object: KubeObject): void {
    present.add(nameOf(object));
    deleted.delete(nameOf(object));
  }

  function start(workload: KubeObject): void {
    for (
      const name of replicasOf(workload) === 0 ? [] : [...namesUsedBy(workload), ...keptAccountOf(workload, earlier)]
    ) {
      const need = { object: name, workload: nameOf(workload) };
      deleted.get(name)?.push(need);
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
    for (const hook of hooks.filter(isDeletedOnSuccess)) deleted.set(nameOf(hook), lacking.afterHook);
  }

  run(pre);
  main.forEach(create);
  const dropped = release.deleted.union(collectedClaimsOf(release, contents));
  for (const name of dropped) deleted.set(name, lacking.afterUpgrade);
  run(post);
  main.filter((each) => podPartOf(each) !== undefined).forEach(start);
  const others = needsOfOthers(release, given, contents, dropped.intersection(deleted));
  lacking.afterUpgrade.push(...others.ofWorkloads);
  // A claim is not deleted while a pod with a node has it, even one that has finished.
  const heldBefore = new Set(ofKind<Pod>(cluster, "Pod").filter(({ spec }) => spec?.nodeName).flatMap(namesUsedBy));
  const heldAfter = new Set([...pre, ...post].filter((each) => !isDeletedOnSuccess(each)).flatMap(namesUsedBy));
  const claims = ofKind([...pre, ...post], "PersistentVolumeClaim");
  const busyClaims = claims.filter((each) => isDeletedBeforeCreation(each) && heldBefore.has(nameOf(each)));
  const lastingClaims = claims.filter((each) => isDeletedOnSuccess(each) && heldAfter.has(nameOf(each)));
  const unlistedAccounts = main.flatMap((each) =>
    keptAccountOf(each, earlier).map((object) => ({ object, workload: nameOf(each) }))
  )
    .filter(({ object: name }) => !earlier.has(name) && !future.has(name) && !name.endsWith("/default"));
  // A pod needs these objects through its volumes, which are not followed.
  const storageDeleted = new Set([...cluster, ...release.objects].filter(isStorageObject).map(nameOf)).intersection(
    deleted,
  );
  function isUnboundClaim(name: string): boolean {
    const claim = future.get(name);
    return claim?.kind === "PersistentVolumeClaim" &&
      (isHook(claim) || getPath(earlier.get(name), "status", "phase") !== "Bound");
  }
  const hasEarlyClaim = pre.filter(runsToCompletion).some((each) =>
    claimsOf(each).length > 0 || namesUsedBy(each).some(isUnboundClaim)
  );
  const storageTooLate = hasEarlyClaim
    ? main.filter(isStorageObject).map(nameOf).filter((name) => !earlier.has(name))
    : [];
  // The output of Helm may be only a part of the release, or may go to kubectl.
  const verdict = release.isRendered ? "does not fit" : "unknown";
  return [
    ...remarkOn("does not fit", "needed-before-creation", lacking.early),
    ...remarkOn("unknown", "needed-from-earlier-revision", lacking.perhapsEarly),
    ...remarkOn(verdict, "needed-hook-deleted", lacking.afterHook),
    ...remarkOn(verdict, "needed-object-deleted", lacking.afterUpgrade),
    ...remarkOn("unknown", "operator-object-deleted", others.ofOperators),
    ...remarkOn("unknown", "account-may-be-deleted", unlistedAccounts),
    ...remarkOn(verdict, "mounted-hook-deleted", busyClaims.map(nameOf)),
    ...remarkOn(
      "unknown",
      "held-hook-deleted",
      lastingClaims.map(nameOf),
    ),
    ...remarkOn(
      "fits",
      "crd-deleted",
      ofKind(cluster, "CustomResourceDefinition").map(nameOf).filter((name) => release.deleted.has(name)),
    ),
    ...remarkOn("unknown", "storage-may-be-absent", [...storageDeleted, ...storageTooLate]),
    ...unlistedRemarks(release, given, contents),
  ];
}

/**
 * Names the deleted objects that workloads outside the release need again for each new pod. An operator may give its next
 * pods other ones.
 */
function needsOfOthers(
  release: Release,
  given: readonly KubeObject[],
  { objects, pods }: ClusterContents,
  deleted: ReadonlySet<string>,
): { readonly ofWorkloads: Mention[]; readonly ofOperators: Mention[] } {
  if (deleted.size === 0) return { ofWorkloads: [], ofOperators: [] };
  const needsOf = (object: KubeObject, user: string) =>
    namesUsedBy(object).filter((name) => deleted.has(name)).map((item) => ({ object: user, item }));
  const updated = new Set(given.map(nameOf)).union(release.deleted);
  const { standalone = [], owned = [] } = Object.groupBy(
    objects,
    ({ metadata }) => controllerOf(metadata) === undefined ? "standalone" : "owned",
  );
  const makesPods = (each: KubeObject) => each.kind !== "Job" || !isJobFinished(each);
  const workloads = [
    ...standalone.filter((each) => !updated.has(nameOf(each)) && makesPods(each)),
    ...given.filter((each) => !release.objects.has(each)),
  ];
  const known = new Set(standalone.map(nameOf)).union(updated);
  const operated = pods.filter(({ owner }) => owner.managedBy !== "nobody" && !known.has(ownerText(owner)));
  return {
    ofWorkloads: workloads.flatMap((each) => needsOf(each, nameOf(each))),
    ofOperators: [
      ...operated.flatMap(({ pod, owner }) => needsOf(pod, ownerText(owner))),
      // A ReplicaSet without pods is an earlier revision, whereas the other kinds may be between their runs.
      ...owned.filter((each) => each.kind !== "ReplicaSet" && makesPods(each)).flatMap((each) =>
        needsOf(each, nameOf(each))
      ),
    ],
  };
}

/** A template that no longer names an account keeps it, because the API has copied it to the field `serviceAccount`. */
function keptAccountOf(workload: KubeObject, earlier: ReadonlyMap<string, KubeObject>): string[] {
  const { serviceAccountName, serviceAccount } = podPartOf(workload)?.pod.spec ?? {};
  const name = podPartOf(earlier.get(nameOf(workload)) ?? {})?.pod.spec.serviceAccountName;
  if (serviceAccountName || serviceAccount || !name || isHook(workload)) return [];
  return [objectText("serviceaccount", { namespace: namespaceOf(workload), name })];
}

/** Few dumps have Secrets and ConfigMaps, so they do not show whether one that the chart lacks is the release's. */
function unlistedRemarks(release: Release, given: readonly KubeObject[], { objects, pods }: ClusterContents): Remark[] {
  if (!release.isUpgrade) return [];
  const own = [...release.objects];
  const names = new Set(own.map(nameOf));
  const known = new Set([...objects, ...given].map(nameOf));
  const inUse = namesInUse(pods.filter(({ owner }) => names.has(ownerText(owner))));
  const unlisted = own.flatMap((each) => namesUsedBy(each).map((object) => ({ object, workload: nameOf(each) })))
    .filter(({ object: name }) => /^(secret|configmap)\//.test(name) && inUse.has(name) && !known.has(name))
    // Kubernetes puts this ConfigMap into every namespace.
    .filter(({ object }) => !object.endsWith("/kube-root-ca.crt"));
  // A chart tends to give one name to its objects. If it may create Secrets, one of its pods may have made this one.
  const chartNames = new Set(mayCreate(own, "secrets") ? [] : own.map(({ metadata }) => metadata?.name));
  const isLikely = ({ object }: Mention) => chartNames.has(object.split("/").at(-1));
  return [
    ...remarkOn(
      "unknown",
      "probably-deleted",
      unlisted.filter(isLikely),
    ),
    ...remarkOn(
      "fits",
      "perhaps-deleted",
      unlisted.filter((each) => !isLikely(each)),
    ),
  ];
}
