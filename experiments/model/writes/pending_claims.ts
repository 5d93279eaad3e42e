/** Kubernetes offers a new volume to the waiting claims in no fixed order, which a simulation cannot follow. */
import type { PersistentVolume, PersistentVolumeClaim, StorageClass } from "../../../api/gen/types.ts";
import type { KubeObject } from "../../../api/meta.ts";
import { bestVolume, storageClassNameOf, waitsForConsumer } from "../../../api/volume_binding.ts";
import { keyOf } from "../../../client/cache.ts";
import { nameOf, ofKind } from "../../objects/objects.ts";
import { type Remark, remarkOn } from "../remark.ts";
import { byKey, withStatedAccess } from "../volumes.ts";

/** Doubts the cluster's pending claims that may get a volume of the manifests. */
export function pendingClaimRemarks(given: readonly KubeObject[], cluster: readonly KubeObject[]): Remark[] {
  if (ofKind(given, "PersistentVolume").length === 0) return [];
  const present = new Set(cluster.map(nameOf));
  const isNew = (object: KubeObject) => !present.has(nameOf(object));
  const volumes = ofKind<PersistentVolume>(given, "PersistentVolume").filter(isNew)
    .map((each): PersistentVolume => ({ ...each, status: { phase: "Available" } }));
  if (volumes.length === 0) return [];
  const classes = byKey(ofKind<StorageClass>([...cluster, ...given], "StorageClass"));
  const names = new Set(volumes.map(keyOf));
  const reserved = new Set(volumes.map(({ spec }) => `${spec?.claimRef?.namespace}/${spec?.claimRef?.name}`));
  const offered = new Set(volumes.map((each) => storageClassNameOf(each) ?? ""));

  function mayWantOne(claim: PersistentVolumeClaim): boolean {
    if (claim.spec?.volumeName) return names.has(claim.spec.volumeName);
    if (reserved.has(keyOf(claim))) return true;
    const name = storageClassNameOf(claim);
    // A claim without a class may still get any. The scheduler, which does run, serves one that waits for its pod.
    return name === undefined || offered.has(name) && !waitsForConsumer(classes.get(name));
  }

  const pending = ofKind<PersistentVolumeClaim>(cluster, "PersistentVolumeClaim")
    .filter((each) => each.status?.phase === "Pending" && mayWantOne(each));
  // A new claim that comes before its volume waits for the controller's next sync, as a pending one does.
  const before = given.slice(0, given.findLastIndex(({ kind }) => kind === "PersistentVolume"));
  const early = ofKind<PersistentVolumeClaim>(before, "PersistentVolumeClaim").filter(isNew).filter(mayWantOne);
  // `createClaims` binds a lone claim only if it names its volume, or if the cluster lacks its class.
  const known = new Set<string | undefined>(ofKind(cluster, "StorageClass").map(keyOf));
  const stated = byKey(ofKind<PersistentVolumeClaim>(given, "PersistentVolumeClaim"));
  function isUnmodelled(claim: PersistentVolumeClaim): boolean {
    const updated = withStatedAccess(claim, stated.get(keyOf(claim)) ?? claim);
    return !claim.spec?.volumeName && known.has(storageClassNameOf(updated)) &&
      bestVolume(updated, volumes, null) !== undefined;
  }
  // Claims that each name a volume of their own do not compete.
  const wishes = [...pending, ...early].map(({ spec }) => spec?.volumeName ?? "");
  const compete = wishes.length > 1 && (wishes.includes("") || new Set(wishes).size < wishes.length);
  return remarkOn("unknown", "pending-claim-may-bind", (compete ? pending : pending.filter(isUnmodelled)).map(nameOf))
    .map((each) => ({ ...each, doubtsRefusal: "of pods" }));
}
