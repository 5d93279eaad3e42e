/** Names the kinds of objects that a cluster's dump is seen to lack, and that decide which nodes can use a volume. */
import type { PersistentVolume } from "../../api/gen/types.ts";
import type { KubeObject } from "../../api/meta.ts";
import { claimKeysOf } from "../../api/volume_binding.ts";
import type { ClusterPod } from "../model/contents.ts";
import type { CapacityScenario } from "../model/placement/scenario.ts";
import { type Remark, remarkOn } from "../model/remark.ts";
import { standInClass } from "../model/volumes.ts";
import { nameOf, ofKind } from "../objects/objects.ts";
import { ownerText } from "../objects/owners.ts";
import { Claims } from "./claim_storage.ts";

/** @param mounting the pods that have yet to mount their volumes */
export function uncheckedStorageRemarks(
  { applied, contents }: CapacityScenario,
  mounting: readonly ClusterPod[],
): Remark[] {
  const { nodes, pods, replaced, objects, listedKinds } = contents;
  const running = [...pods, ...replaced].filter(({ isNew }) => !isNew);
  const isReal = nodes.some(({ metadata }) => metadata?.uid !== undefined);
  // An input of only nodes and templates describes no cluster's storage, so its stand-ins are the ordinary ones.
  if (
    !isReal && running.length === 0 && !listedKinds.has("PersistentVolumeClaim") && !listedKinds.has("PersistentVolume")
  ) return [];
  const claims = new Claims(objects);
  // An update may delete the claim of a pod that it ends.
  const concerned = [...mounting, ...replaced].flatMap(({ pod }) => claims.of(pod));
  const stated = claims.all().filter(({ claim }) => applied.has(nameOf(claim)));
  const all = [...concerned, ...stated];
  if (all.length === 0) return [];
  const lacksVolume = all.some(({ hasStandIn }) => hasStandIn);
  const isStated = (storageClass: KubeObject) => listedKinds.has("StorageClass") || applied.has(nameOf(storageClass));
  const lacksClass = all.some(({ volume, storageClass }) =>
    !volume && storageClass && (storageClass.provisioner === standInClass.provisioner || !isStated(storageClass))
  );
  const hasClaims =
    ofKind<PersistentVolume>(objects, "PersistentVolume").some((each) =>
      each.status?.phase === "Bound" && each.metadata?.uid
    ) ||
    running.some(({ pod, owner }) => claimKeysOf(pod).length > 0 && applied.has(ownerText(owner)));
  const lacking = [
    ...lacksVolume || lacksClass && listedKinds.has("StorageClass") ? ["PersistentVolume"] : [],
    ...(hasClaims || lacksVolume || lacksClass && listedKinds.has("StorageClass")) &&
        !listedKinds.has("PersistentVolumeClaim")
      ? ["PersistentVolumeClaim"]
      : [],
    ...lacksClass && !listedKinds.has("StorageClass") ? ["StorageClass"] : [],
  ];
  return remarkOn("volumes-partly-known", lacking);
}
