/** Names what the application needs from programs that a simulation replaces: schedulers, gates and provisioners. */
import type { PersistentVolume, PersistentVolumeClaim, RoleBinding, StorageClass } from "../../../api/gen/types.ts";
import type { KubeObject } from "../../../api/meta.ts";
import { bindingAnnotations, claimKeysOf, storageClassNameOf } from "../../../api/volume_binding.ts";
import { keyOf } from "../../../client/cache.ts";
import { noProvisioner } from "../../objects/attachment.ts";
import { claimsOf, nameOf, namespaceOf, ofKind, podPartOf } from "../../objects/objects.ts";
import { ownerText } from "../../objects/owners.ts";
import { grants } from "../../objects/rights.ts";
import { replicasOf } from "../../objects/workloads.ts";
import type { ClusterContents } from "../contents.ts";
import { type Remark, remarkOn } from "../remark.ts";
import { byKey, claimKeysWithStandInClass, isStandIn, isStorageObject } from "../volumes.ts";

/** @param known the names of the profiles that are asked */
export function schedulerRemarks(
  given: readonly KubeObject[],
  { pods }: ClusterContents,
  known: readonly string[],
): Remark[] {
  const workloads = given.filter((each) => podPartOf(each) !== undefined && replicasOf(each) > 0);
  const others = workloads.flatMap((each) => {
    const item = podPartOf(each)?.pod.spec.schedulerName ?? "default-scheduler";
    return item === "default-scheduler" || known.includes(item) ? [] : [{ object: nameOf(each), item }];
  });
  const bindings = ["RoleBinding", "ClusterRoleBinding"].flatMap((kind) => ofKind<RoleBinding>(given, kind));
  const bringsScheduler = ["pods/binding", "bindings"].some((resource) => grants(given, "create", resource)) ||
    bindings.some(({ roleRef }) => roleRef.name === "system:kube-scheduler");
  const active = new Set(pods.flatMap(({ pod, from }) => from === null ? [] : pod.spec?.schedulerName ?? []));
  const { seen = [], unseen = [] } = Object.groupBy(
    others,
    ({ item }) => bringsScheduler || active.has(item) ? "seen" : "unseen",
  );
  const gated = workloads.filter((each) => podPartOf(each)?.pod.spec.schedulingGates?.length);
  return [
    ...remarkOn("unknown", "scheduler-unseen", unseen),
    ...remarkOn("unknown", "scheduling-gates", gated.map(nameOf)),
    ...remarkOn(
      "fits",
      "scheduler-not-run",
      seen,
    ),
  ];
}

/** @param after the cluster's objects with those of the application, its claims and its stand-ins */
export function storageRemarks(
  given: readonly KubeObject[],
  standIns: readonly KubeObject[],
  contents: ClusterContents,
  after: readonly KubeObject[],
): Remark[] {
  const { objects, listedKinds } = contents;
  const present = new Set([...objects, ...standIns].map(nameOf));
  const hasClasses = listedKinds.has("StorageClass") || ofKind(given, "StorageClass").length > 0;
  const classless = new Set(given.filter((each) => storageClassNameOf(each) === undefined).map(nameOf));
  // A claim that states no class gets a named volume with a class only if that is the default class.
  const needsDefault = (claim: PersistentVolumeClaim) => classless.has(nameOf(claim)) && storageClassNameOf(claim);
  const bound = new Set(
    ofKind<PersistentVolumeClaim>(after, "PersistentVolumeClaim")
      .filter((each) => each.spec?.volumeName && !needsDefault(each)).map(nameOf),
  );
  const withoutClass = hasClasses ? [] : ofKind<PersistentVolumeClaim>(after, "PersistentVolumeClaim")
    .filter((each) => storageClassNameOf(each) !== "").map(nameOf)
    .filter((name) => !present.has(name) && !bound.has(name));
  const hasVolumes = listedKinds.has("PersistentVolume") || ofKind(given, "PersistentVolume").length > 0;
  const withoutVolume = hasVolumes ? [] : given.filter((each) =>
    !present.has(nameOf(each)) &&
    claimsOf(each).some(({ spec }) => spec?.volumeName || spec?.selector || spec?.storageClassName === "")
  );
  const unlisted = given.filter((each) => isStorageObject(each) && !listedKinds.has(each.kind ?? ""));
  // Every cluster has objects of these kinds. A dump that asks for even those has probably asked for storage too.
  const isThorough = listedKinds.has("PriorityClass") && listedKinds.has("ServiceAccount");
  const unprovisioned = hasVolumes || isThorough || !hasClasses
    ? []
    : claimsWithoutProvisioner(after).filter((each) => !present.has(nameOf(each)));
  const mayLackProvisioner = ofKind<PersistentVolume>(objects, "PersistentVolume").some(isStatic);
  const verdict = isThorough || mayLackProvisioner ? "unknown" : "fits";
  return [
    ...remarkOn("fits", "taken-as-new", unlisted.map(nameOf)),
    ...remarkOn(verdict, "storage-class-lacking", [...withoutClass, ...pendingClaimsOf(given, contents)]),
    ...remarkOn(verdict, "volume-lacking", new Set([...withoutVolume, ...unprovisioned].map(nameOf)))
      .map((each): Remark => isThorough ? each : { ...each, doubtsRefusal: "of pods" }),
  ];
}

/** Returns the claims whose class is empty, missing or without a provisioner, so that they need a static volume. */
function claimsWithoutProvisioner(objects: readonly KubeObject[]): PersistentVolumeClaim[] {
  const classes = byKey(ofKind<StorageClass>(objects, "StorageClass"));
  return ofKind<PersistentVolumeClaim>(objects, "PersistentVolumeClaim")
    .filter((each) => (classes.get(storageClassNameOf(each) ?? "")?.provisioner ?? noProvisioner) === noProvisioner);
}

/** Returns whether a volume of the dump was made by hand, and not by a provisioner. */
function isStatic(volume: Readonly<PersistentVolume>): boolean {
  return !isStandIn(volume) && volume.metadata?.annotations?.[bindingAnnotations.provisionedBy] === undefined;
}

/** Returns the application's claims that are pending in a dump without any class, and so have got the stand-in class. */
function pendingClaimsOf(given: readonly KubeObject[], { objects, pods, listedKinds }: ClusterContents): string[] {
  if (listedKinds.has("StorageClass")) return [];
  const names = new Set(given.map(nameOf));
  const templates = given.flatMap((each) => {
    const spec = podPartOf(each)?.pod.spec;
    return spec === undefined ? [] : { metadata: { namespace: namespaceOf(each) }, spec };
  });
  const own = pods.filter(({ owner }) => names.has(ownerText(owner))).map(({ pod }) => pod);
  const used = new Set([...templates, ...own].flatMap(claimKeysOf));
  const replaced = claimKeysWithStandInClass(objects);
  return ofKind<PersistentVolumeClaim>(objects, "PersistentVolumeClaim").filter((each) =>
    each.status?.phase === "Pending" && !each.spec?.volumeName && replaced.has(keyOf(each)) && used.has(keyOf(each))
  ).map(nameOf);
}
