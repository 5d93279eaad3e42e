/** The API and the scheduler accept some volumes that the kubelet then refuses to mount on any node. */
import type { CSIDriver } from "../../api/gen/types.ts";
import { deprecatedVolumeWarnings } from "../../api/warnings/pod_volumes.ts";
import type { ClusterContents } from "../model/contents.ts";
import { type Remark, remarkOn } from "../model/remark.ts";
import { byKey } from "../model/volumes.ts";
import { ofKind } from "../objects/objects.ts";
import { ownerText } from "../objects/owners.ts";
import type { MountingPod } from "./claim_storage.ts";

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
      ...inline.flatMap(({ csi }) => modeRefusalOf(csi?.driver, "Ephemeral")),
      ...persistent.flatMap(({ csi }) => modeRefusalOf(csi?.driver, "Persistent")),
    ].map((reason) => ({ object: ownerText(owner), reason }));
  });
  return remarkOn("unknown", "volume-may-not-mount", mentions);
}
