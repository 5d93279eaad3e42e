/** Recognises the locks that client-go's leader election kept in ConfigMaps and Endpoints before it used Leases. */
import { getPath, type Json } from "../../api/json_value.ts";
import { fromUtf8 } from "../../base/bytes.ts";

const leaderAnnotation = "control-plane.alpha.kubernetes.io/leader";
const lockKinds: readonly unknown[] = ["ConfigMap", "Endpoints"];

/** Whether the object is a lock and holds nothing else, so that it may be deleted. */
export function isLeaderLock({ kind, metadata, data, binaryData, subsets }: Json): boolean {
  return lockKinds.includes(kind) && getPath(metadata, "annotations", leaderAnnotation) !== undefined &&
    Object.keys(data ?? binaryData ?? subsets ?? {}).length === 0;
}

/** The annotation's name has the same bytes in JSON and in protobuf, so the body is not parsed. */
export function writesLeaderLock(kind: string, body: Uint8Array): boolean {
  return lockKinds.includes(kind) && fromUtf8(body).includes(leaderAnnotation);
}
