import { digestOf } from "../sha256.ts";

export { digestOf };

/** A kubelet may not list VolumeAttachments, so it must compute the same name as the controller. */
export function attachmentName(
  volume: { readonly driver: string; readonly volumeHandle: string },
  node: string,
): string {
  return `csi-${digestOf(`${volume.volumeHandle}${volume.driver}${node}`)}`;
}
