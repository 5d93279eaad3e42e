/** The API and the scheduler accept some volumes that no node can then mount. */
import type { CSIDriver } from "../../api/gen/types.ts";
import { deprecatedVolumeWarnings } from "../../api/warnings/pod_volumes.ts";
import type { ClusterContents } from "../model/contents.ts";
import { type Remark, remarkOn } from "../model/remark.ts";
import { byKey } from "../model/volumes.ts";
import { noProvisioner } from "../objects/attachment.ts";
import { migratedDriverOf } from "../objects/csi_drivers.ts";
import { ofKind } from "../objects/objects.ts";
import { ownerText } from "../objects/owners.ts";
import type { ClaimStorage, MountingPod } from "./claim_storage.ts";

export function unmountableRemarks({ objects, listedKinds }: ClusterContents, pods: readonly MountingPod[]): Remark[] {
  const drivers = byKey(ofKind<CSIDriver>(objects, "CSIDriver"));

  /** A driver without a CSIDriver serves only persistent volumes. @see kubernetes pkg/volume/csi/csi_mounter.go */
  function modeRefusalOf(name: string | undefined, mode: "Ephemeral" | "Persistent"): string[] {
    if (name === undefined || !drivers.has(name) && !listedKinds.has("CSIDriver")) return [];
    const modes = drivers.get(name)?.spec?.volumeLifecycleModes ?? ["Persistent"];
    return modes.includes(mode) ? [] : [`no CSIDriver gives ${name} the volume lifecycle mode ${mode}`];
  }

  const mentions = pods.flatMap(({ pod, owner, claims }) => {
    const inline = pod.spec?.volumes ?? [];
    const persistent = claims.flatMap(({ volume }) => volume?.spec ?? []);
    return [
      ...[...inline, ...persistent].flatMap((source) => deprecatedVolumeWarnings(source, "volume")),
      ...claims.flatMap(removedProvisionerOf),
      ...inline.flatMap(({ csi }) => modeRefusalOf(csi?.driver, "Ephemeral")),
      ...persistent.flatMap(({ csi }) => modeRefusalOf(csi?.driver, "Persistent")),
    ].map((reason) => ({ object: ownerText(owner), reason }));
  });
  return remarkOn("unknown", "volume-may-not-mount", mentions);
}

/** The in-tree provisioners are either replaced by a CSI driver or gone. */
function removedProvisionerOf({ volume, hasStandIn, storageClass }: ClaimStorage): string[] {
  const { provisioner = noProvisioner } = storageClass ?? {};
  if (volume !== undefined || hasStandIn || provisioner === noProvisioner) return [];
  const isRemoved = provisioner.startsWith("kubernetes.io/") && migratedDriverOf(provisioner) === undefined;
  return isRemoved ? [`newer versions of Kubernetes lack the provisioner ${provisioner}`] : [];
}
