/** Names the kinds of objects that the dump lacks, and that decide which nodes can use a volume, or which claims go. */
import type { CSINode } from "../../api/gen/types.ts";
import { claimKeysOf } from "../../api/volume_binding.ts";
import type { ClusterPod } from "../model/contents.ts";
import { isHook } from "../model/helm/hooks.ts";
import type { CapacityScenario } from "../model/placement/scenario.ts";
import { type Remark, remarkOn } from "../model/remark.ts";
import { inlineDriversOf } from "../objects/csi_drivers.ts";
import { claimsOf, nameOf, namespaceOf, ofKind } from "../objects/objects.ts";
import { ownerNamesOf } from "../objects/owners.ts";
import { Claims } from "./claim_storage.ts";

/**
 * Other remarks doubt a fit if the input has signs of the storage that it lacks. This one needs no such sign, so it
 * also covers the cases that the input gives no reason to doubt.
 * @param mounting the pods that have yet to mount their volumes
 */
export function uncheckedStorageRemarks(
  { applied, contents }: CapacityScenario,
  mounting: readonly ClusterPod[],
): Remark[] {
  const mountsClaim = mounting.some(({ pod }) => claimKeysOf(pod).length > 0);
  const statesClaim = ofKind(contents.objects, "PersistentVolumeClaim").some((each) => applied.has(nameOf(each)));
  const hasInlineCsi = mounting.some(({ pod }) => pod.spec?.volumes?.some(({ csi }) => csi !== undefined));
  const mayNeedDriver = mountsClaim || mounting.some(({ pod }) => inlineDriversOf(pod).length > 0);
  const claims = new Claims(contents.objects);
  // A class matters only for a claim that is new, changes or lacks its volume. An ephemeral one is new in each pod.
  const needsClass = ({ pod }: ClusterPod) =>
    pod.spec?.volumes?.some(({ ephemeral }) => ephemeral !== undefined) ||
    claims.of(pod).some(({ volume }) => volume === undefined);
  const hasDiskLimit = ofKind<CSINode>(contents.objects, "CSINode")
    .some(({ spec }) => spec?.drivers?.some(({ allocatable }) => allocatable?.count !== undefined));
  // An update may delete the claim of a pod that it ends, or a claim together with its StatefulSet.
  const releasing = applied.size > 0 ? contents.replaced.filter(({ pod }) => claimKeysOf(pod).length > 0) : [];
  const mayHavePolicy = releasing.some(({ owner }) => owner.kind === "StatefulSet");
  // Helm deletes a hook before it creates it again, also if its pods would otherwise stay.
  const hasStatefulHook = ofKind(contents.objects, "StatefulSet")
    .some((each) => applied.has(nameOf(each)) && isHook(each) && claimsOf(each).length > 0);
  const namespaces = new Set(contents.objects.filter((each) => applied.has(nameOf(each))).map(namespaceOf));
  const mayDeleteOwner = ofKind(contents.objects, "PersistentVolumeClaim").some((claim) =>
    namespaces.has(namespaceOf(claim)) && claim.metadata?.ownerReferences?.some(({ kind }) => kind === "StatefulSet") &&
    !ownerNamesOf(claim).some((name) => applied.has(name))
  );
  const deciding = [
    ...hasInlineCsi ? ["CSIDriver"] : [],
    ...mayNeedDriver ? ["CSINode"] : [],
    ...mountsClaim || statesClaim ? ["PersistentVolume"] : [],
    ...mountsClaim || statesClaim || releasing.length > 0 || hasStatefulHook ? ["PersistentVolumeClaim"] : [],
    ...mayDeleteOwner || mayHavePolicy ? ["StatefulSet"] : [],
    ...statesClaim || mounting.some(needsClass) ? ["StorageClass"] : [],
    ...mayNeedDriver && hasDiskLimit ? ["VolumeAttachment"] : [],
  ];
  return remarkOn("fits", "volumes-partly-known", deciding.filter((kind) => !contents.listedKinds.has(kind)));
}

/** Returns whether a remark says that a fit rests on storage which may well be otherwise. */
export function assumesStorage({ code }: { readonly code: string }): boolean {
  return code === "volumes-partly-known" || code === "zone-assumed";
}
