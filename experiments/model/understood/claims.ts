/** Lists the ways in which the claims of a fit may get their volumes, and finds the claims that an update deletes. */
import type { PersistentVolumeClaim, StatefulSet, StorageClass } from "../../../api/gen/types.ts";
import { equalJson } from "../../../api/json_value.ts";
import {
  bestVolume,
  bindingAnnotations,
  claimKeysOf,
  isDefaultClass,
  storageClassNameOf,
  waitsForConsumer,
} from "../../../api/volume_binding.ts";
import { keyOf } from "../../../client/cache.ts";
import { claimNames } from "../../../controllers/core/stateful_claims.ts";
import { isOrdinalInRange, ordinalOfPodName } from "../../../controllers/core/stateful_pods.ts";
import { noProvisioner } from "../../objects/attachment.ts";
import { claimsOf, nameOf, namespaceOf, objectText, ofKind } from "../../objects/objects.ts";
import { ownerNamesOf, ownerText } from "../../objects/owners.ts";
import { isHook } from "../helm/hooks.ts";
import { namesUsedBy } from "../helm/prerequisites.ts";
import { hasLabelsOf, isKept, isOfReleaseIn } from "../helm/releases.ts";
import { newPodsOf } from "../new_pods.ts";
import type { Mention } from "../remark.ts";
import { byKey, classDefaulterOf, freeVolumesOf } from "../volumes.ts";
import type { Addition } from "./application.ts";

type Claim = PersistentVolumeClaim;

/**
 * A claim is understood if it is bound, if only a provisioner can serve it, or if no order of events can give it
 * another of the free volumes. Kubernetes guarantees no such order.
 */
export function* unlistedStorageOf({ given, present, before, after }: Addition): Generator<Mention> {
  const names = new Set(given.map(nameOf));
  const mounted = new Set(
    after.pods.filter(({ owner }) => names.has(ownerText(owner))).flatMap(({ pod }) => claimKeysOf(pod)),
  );
  const known = [...present.values(), ...given.filter((each) => !present.has(nameOf(each)))];
  const created = given.filter((each) => each.kind !== "PersistentVolumeClaim" && claimsOf(each).length > 0)
    .flatMap((each) => newPodsOf(each, before.nodes).claims).filter((each) => !present.has(nameOf(each)));
  const inUse = new Set(before.pods.filter(({ from }) => from !== null).flatMap(({ pod }) => claimKeysOf(pod)));
  const isUnbound = (claim: Claim) =>
    !inUse.has(keyOf(claim)) &&
    !(present.has(nameOf(claim)) && claim.spec?.volumeName && claim.status?.phase !== "Pending");
  const unbound = [...ofKind<Claim>(known, "PersistentVolumeClaim"), ...created].filter(isUnbound);
  const { own = [], others = [] } = Object.groupBy(
    unbound,
    (each) => names.has(nameOf(each)) || mounted.has(keyOf(each)) ? "own" : "others",
  );
  const classes = byKey(ofKind<StorageClass>(known, "StorageClass"));
  for (const each of given.filter((one) => !present.has(nameOf(one)))) {
    const isDefault = each.kind === "StorageClass" && isDefaultClass(each);
    if (isDefault && [...classes.values()].filter(isDefaultClass).length > 1) {
      yield { object: nameOf(each), reason: "a second default class" };
    } else if ((isDefault || each.kind === "PersistentVolume") && others.length > 0) {
      yield { object: nameOf(each), reason: "other claims wait for a volume" };
    }
  }
  if (own.length === 0) return;
  const withClass = classDefaulterOf(known);
  const free = freeVolumesOf(known).map((each) =>
    each.status?.phase === "Pending" ? { ...each, status: { phase: "Available" } } : each
  );
  const optionsOf = new Map(unbound.map((claim) => {
    const { volumeName } = claim.spec ?? {};
    const serves = (volume: typeof free[number]) =>
      volumeName
        ? volumeName === keyOf(volume)
        : [claim, withClass(claim)].some((each) => bestVolume(each, [volume], null));
    return [claim, new Set(free.filter(serves))];
  }));
  const hasVolumes = before.listedKinds.has("PersistentVolume") || free.length > 0;
  const limited = new Set(ofKind(known, "LimitRange").map(namespaceOf));
  const isOwn = new Set(own);

  function isUnderstood(claim: Claim): boolean {
    if (claim.metadata?.annotations?.[bindingAnnotations.selectedNode] !== undefined) return false;
    // Binding updates the claim, which a LimitRange that came later may refuse.
    if (present.has(nameOf(claim)) && limited.has(namespaceOf(claim))) return false;
    const { volumeName, selector } = claim.spec ?? {};
    const className = storageClassNameOf(claim);
    const storageClass = classes.get(storageClassNameOf(withClass(claim)) ?? "");
    const options = optionsOf.get(claim) ?? new Set();
    if (options.size === 0) {
      return hasVolumes || !volumeName && !selector && className !== "" && storageClass?.provisioner !== noProvisioner;
    }
    if (!volumeName && (storageClass?.provisioner ?? noProvisioner) !== noProvisioner) return false;
    if (!volumeName && classes.size === 0 && className === undefined) return false;
    const rivals = unbound.filter((other) =>
      other !== claim && optionsOf.get(other)?.isDisjointFrom(options) === false
    );
    // The scheduler chooses the volume of a claim that waits for its pod, and equal claims can swap theirs.
    const areAlike = waitsForConsumer(storageClass) &&
      rivals.every((other) => isOwn.has(other) && equalJson(other.spec, claim.spec));
    return areAlike || options.size === 1 && rivals.length === 0;
  }

  yield* own.filter((each) => !isUnderstood(each))
    .map((each) => ({ object: nameOf(each), reason: "which volume it gets is open" }));
}

/** Returns the names of the cluster's claims that the update may delete, by itself or with their owners. */
export function deletedClaimsOf({ given, release, present, before }: Addition): Set<string> {
  const dropped = release.deleted.union(new Set(given.filter(isHook).map(nameOf)));
  const inChart = new Set(release.objects.values().map(nameOf)).difference(new Set(release.claimsOutsideChart.keys()));
  const mounted = new Set([...release.objects].flatMap(namesUsedBy));
  // Helm deletes by its own record, which no dump has, so a claim without its annotations may be the release's too.
  const mayBeOfRelease = (claim: Claim) =>
    release.name === undefined
      ? release.objects.size > 0 && isOfReleaseIn(release.namespace, claim)
      : release.isInstalled &&
        (release.claimsOutsideChart.has(nameOf(claim)) || mounted.has(nameOf(claim)) && hasLabelsOf(release, claim));
  const deleted = ofKind<Claim>([...present.values()], "PersistentVolumeClaim").filter((claim) =>
    [nameOf(claim), ...ownerNamesOf(claim)].some((name) => dropped.has(name)) ||
    !isKept(claim) && !inChart.has(nameOf(claim)) && mayBeOfRelease(claim)
  );
  const podsByOwner = Map.groupBy(before.pods, ({ owner }) => ownerText(owner));
  const scaledAway = ofKind<StatefulSet>(given, "StatefulSet").flatMap((set) => {
    const earlier: StatefulSet = present.get(nameOf(set)) ?? {};
    const deletes = [set, earlier].some(({ spec }) =>
      spec?.persistentVolumeClaimRetentionPolicy?.whenScaled === "Delete"
    );
    if (!deletes || set.spec?.replicas === undefined) return [];
    return (podsByOwner.get(nameOf(set)) ?? []).flatMap(({ pod }) =>
      ordinalOfPodName(set, pod.metadata?.name ?? "") ?? []
    )
      .filter((ordinal) => !isOrdinalInRange(set, ordinal)).flatMap((ordinal) => claimNames(set, ordinal))
      .map((name) => objectText("persistentvolumeclaim", { namespace: namespaceOf(set), name }));
  });
  return new Set([...deleted.map(nameOf), ...scaledAway]);
}
