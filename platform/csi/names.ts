import process from "node:process";

/** SHA-256 in hex. Most clusters have no driver, so node:crypto is loaded with the first name. */
export function digestOf(text: string): string {
  return process.getBuiltinModule("node:crypto").createHash("sha256").update(text).digest("hex");
}

/** Of a VolumeAttachment. A kubelet may not list them, so it must arrive at the same name as the controller. */
export function attachmentName(
  volume: { readonly driver: string; readonly volumeHandle: string },
  node: string,
): string {
  return `csi-${digestOf(`${volume.volumeHandle}${volume.driver}${node}`)}`;
}
