/** Kubernetes offers a new volume to the waiting claims in no fixed order, which a simulation cannot follow. */
import type { PersistentVolume, PersistentVolumeClaim, StorageClass } from "../../../api/gen/types.ts";
import type { KubeObject } from "../../../api/meta.ts";
import { bestVolume, storageClassNameOf, waitsForConsumer } from "../../../api/volume_binding.ts";
import { keyOf } from "../../../client/cache.ts";
import { claimsOf, nameOf, ofKind } from "../../objects/objects.ts";
import { type Remark, remarkOn } from "../remark.ts";
import { byKey, withStatedAccess } from "../volumes.ts";

/** Doubts the waiting claims that may get a volume of the manifests, and those for which the manifests name one. */
export function pendingClaimRemarks(given: readonly KubeObject[], cluster: readonly KubeObject[]): Remark[] {
  const naming = new Set(
    ofKind<PersistentVolumeClaim>(given, "PersistentVolumeClaim").filter(({ spec }) => spec?.volumeName).map(keyOf),
  );
  // The simulation ignores a `volumeName` that an update adds to a claim.
  const redirected = ofKind<PersistentVolumeClaim>(cluster, "PersistentVolumeClaim")
    .filter((each) => each.status?.phase === "Pending" && !each.spec?.volumeName && naming.has(keyOf(each)));
  const doubted = new Set([...redirected, ...claimsWantingNewVolumes(given, cluster)].map(nameOf));
  return remarkOn("unknown", "pending-claim-may-bind", doubted).map((each) => ({ ...each, doubtsRefusal: "of pods" }));
}

function newVolumesOf(given: readonly KubeObject[], cluster: readonly KubeObject[]): PersistentVolume[] {
  const present = new Set(ofKind(cluster, "PersistentVolume").map(keyOf));
  return ofKind<PersistentVolume>(given, "PersistentVolume").filter((each) => !present.has(keyOf(each)))
    .map((each) => ({ ...each, status: { phase: "Available" } }));
}

function claimsWantingNewVolumes(
  given: readonly KubeObject[],
  cluster: readonly KubeObject[],
): PersistentVolumeClaim[] {
  const volumes = newVolumesOf(given, cluster);
  if (volumes.length === 0) return [];
  const present = new Set(cluster.map(nameOf));
  const isNew = (object: KubeObject) => !present.has(nameOf(object));
  const classes = byKey(ofKind<StorageClass>([...cluster, ...given], "StorageClass"));
  const names = new Set(volumes.map(keyOf));
  const reserved = new Set(volumes.map(({ spec }) => `${spec?.claimRef?.namespace}/${spec?.claimRef?.name}`));
  const offered = new Set(volumes.map((each) => storageClassNameOf(each) ?? ""));

  function mayWantOne(claim: PersistentVolumeClaim): boolean {
    if (claim.spec?.volumeName) return names.has(claim.spec.volumeName);
    if (reserved.has(keyOf(claim))) return true;
    const name = storageClassNameOf(claim);
    // A claim without a class may still get any.
    return name === undefined || offered.has(name);
  }

  const stated = byKey(ofKind<PersistentVolumeClaim>(given, "PersistentVolumeClaim"));
  const pending = ofKind<PersistentVolumeClaim>(cluster, "PersistentVolumeClaim")
    .filter(({ status }) => status?.phase === "Pending")
    .map((each) => withStatedAccess(each, stated.get(keyOf(each)) ?? each))
    .filter(mayWantOne);
  // A new claim that comes before its volume waits for the controller's next sync, as a pending one does.
  const before = given.slice(0, given.findLastIndex(({ kind }) => kind === "PersistentVolume"));
  const early = ofKind<PersistentVolumeClaim>(before, "PersistentVolumeClaim").filter(isNew).filter(mayWantOne);
  // `createClaims` binds a lone claim only if it names its volume, or if the cluster lacks its class. The scheduler,
  // which does run, serves one that waits for its pod.
  const known = new Set<string | undefined>(ofKind(cluster, "StorageClass").map(keyOf));
  const isUnmodelled = (claim: PersistentVolumeClaim) =>
    !claim.spec?.volumeName && known.has(storageClassNameOf(claim)) &&
    !waitsForConsumer(classes.get(storageClassNameOf(claim) ?? "")) && bestVolume(claim, volumes, null) !== undefined;
  // In a dump without classes, a pending claim gets the stand-in class and so never races a later claim.
  const hasClasses = known.size > 0;
  const added = given.filter((each) => each.kind !== "PersistentVolumeClaim" || isNew(each)).flatMap(claimsOf);
  const candidates = [...pending, ...hasClasses ? early : added.filter(mayWantOne)];
  const compete = candidates.length > 1 && candidates.some(({ spec }) => !spec?.volumeName);
  return compete ? pending : pending.filter(isUnmodelled);
}
