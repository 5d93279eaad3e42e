/** Finds the built-in kinds and fields of manifests that a cluster may not know. */
import type { AcceptedInput } from "../../input/manifests.ts";
import { type Remark, remarkOn } from "../remark.ts";

/** Kubernetes 1.25 removed PodSecurityPolicy, the last of the kinds that the reader leaves out. */
const firstMinorWithoutThem = 25;

/** @param clusterVersion the version of the newest kubelet, such as `v1.29.3` */
export function unservedRemarks(
  { unknownFields = [], removedObjects = [] }: AcceptedInput,
  clusterVersion: string | undefined,
): Remark[] {
  const isRemoved = Number(clusterVersion?.split(".")[1]) >= firstMinorWithoutThem;
  return [
    ...isRemoved
      ? remarkOn("does not fit", "kind-not-served", removedObjects, { clusterVersion })
      : remarkOn("fits", "removed-kind-left-out", removedObjects),
    ...remarkOn("unknown", "unknown-field", unknownFields.map(({ object, field }) => ({ object, item: field }))),
  ];
}
