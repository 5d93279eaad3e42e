/** No storage driver runs in a simulation, so the answer names what it takes for granted about a real cluster's. */
import type { CSINode, PersistentVolume, PersistentVolumeClaim, Pod, StorageClass } from "../../api/gen/types.ts";
import { bindingRefusalOf, claimKeysOf, storageClassNameOf } from "../../api/volume_binding.ts";
import { keyOf } from "../../client/cache.ts";
import type { ClusterContents } from "../model/contents.ts";
import type { Simulation } from "../model/placement/simulation.ts";
import { type Mention, type Remark, remarkOn } from "../model/remark.ts";
import { mayUse } from "../model/same_place.ts";
import { byKey, isStandIn } from "../model/volumes.ts";
import { noProvisioner } from "../objects/attachment.ts";
import { nameOf, ofKind } from "../objects/objects.ts";

/** One claim of one pod. */
interface Mount {
  readonly pod: Readonly<Pod>;
  readonly claim: PersistentVolumeClaim;
  readonly volume: PersistentVolume | undefined;
  readonly driver: string | undefined;
}

/** @param moved the pods that get another node, and still name their old one */
export function volumeDriverRemarks(
  contents: ClusterContents,
  simulation: Simulation,
  added: readonly Pod[],
  moved: readonly Pod[],
): Remark[] {
  const replacements = moved.map((pod) => ({ ...pod, spec: { containers: [], ...pod.spec, nodeName: "" } }));
  const pods = [...added, ...replacements].filter((pod) => claimKeysOf(pod).length > 0);
  if (pods.length === 0) return [];
  const mounts = mountsOf(contents, pods);
  const found = [
    ...remarkOn("unknown", "driver-may-be-missing", claimsIn(withoutDriver(contents, simulation, mounts))),
    // The pods of such a claim get no node, which decides the verdict.
    ...remarkOn("fits", "volume-not-bound", refusedBindingsIn(mounts)),
  ];
  // Nodes without a UID are not from a real cluster, so they have neither drivers nor limits.
  if (contents.nodes.every(({ metadata }) => metadata?.uid === undefined)) return found;
  const provisioned = mounts.filter(({ volume, driver = noProvisioner }) => !volume && driver !== noProvisioner);
  return [
    ...found,
    ...remarkOn("fits", "provisioning-assumed", claimsIn(provisioned)),
    ...remarkOn("fits", "volumes-partly-known", lackingKindsOf(contents)),
  ];
}

function claimsIn(mounts: readonly Mount[]): Set<string> {
  return new Set(mounts.map(({ claim }) => nameOf(claim)));
}

/** The scheduler says only that such a claim is unbound. */
function refusedBindingsIn(mounts: readonly Mount[]): Iterable<Mention> {
  const refused = new Map<string, Mention>();
  for (const { claim, volume } of mounts) {
    const reason = volume === undefined || claim.status?.phase === "Bound" ? null : bindingRefusalOf(volume, claim);
    if (reason !== null) refused.set(nameOf(claim), { object: nameOf(claim), reason });
  }
  return refused.values();
}

function mountsOf({ objects }: ClusterContents, pods: readonly Pod[]): Mount[] {
  const claims = byKey(ofKind<PersistentVolumeClaim>(objects, "PersistentVolumeClaim"));
  const volumes = byKey(ofKind<PersistentVolume>(objects, "PersistentVolume"));
  const classes = byKey(ofKind<StorageClass>(objects, "StorageClass"));
  return pods.flatMap((pod) =>
    claimKeysOf(pod).flatMap((key) => claims.get(key) ?? []).map((claim) => {
      const volume = volumes.get(claim.spec?.volumeName ?? "");
      const provisioner = classes.get(storageClassNameOf(claim) ?? "")?.provisioner;
      return {
        pod,
        claim,
        volume,
        driver: volume === undefined || isStandIn(volume) ? provisioner : volume.spec?.csi?.driver,
      };
    })
  );
}

/** The scheduler ignores a missing driver. A simulation shows only one placement, so any node that a pod may get counts. */
function withoutDriver({ objects }: ClusterContents, { nodes }: Simulation, mounts: readonly Mount[]): Mount[] {
  const driversByNode = new Map(
    ofKind<CSINode>(objects, "CSINode").map((each) => [keyOf(each), each.spec?.drivers?.map(({ name }) => name) ?? []]),
  );
  // A provisioner that no CSINode lists may be no CSI driver. `Provisioner` doubts those that are named like one.
  const nodesWithout = new Map(
    new Set([...driversByNode.values()].flat()).values().map((driver) => [
      driver,
      [...nodes.values()].filter((node) => driversByNode.get(keyOf(node))?.includes(driver) === false),
    ]),
  );
  return mounts.filter(({ pod, volume, driver = "" }) =>
    nodesWithout.get(driver)?.some((node) => mayUse(pod, volume, node))
  );
}

/** The cluster's claims are missed only if one of its pods has one. */
function lackingKindsOf({ pods, listedKinds }: ClusterContents): string[] {
  const hasClaims = pods.some(({ pod, from }) => from !== null && claimKeysOf(pod).length > 0);
  return ["CSINode", "PersistentVolume", ...hasClaims ? ["PersistentVolumeClaim"] : []]
    .filter((kind) => !listedKinds.has(kind));
}
