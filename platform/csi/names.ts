import { sha256Hex } from "../sha256.ts";

export { sha256Hex };

/** A kubelet may not list VolumeAttachments, so it must compute the same name as the controller. */
export function attachmentName(
  volume: { readonly driver: string; readonly volumeHandle: string },
  node: string,
): string {
  return `csi-${sha256Hex(`${volume.volumeHandle}${volume.driver}${node}`)}`;
}
