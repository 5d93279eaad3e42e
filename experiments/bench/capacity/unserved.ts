/** Finds the built-in kinds and fields of manifests that a cluster may not know. */
import type { AcceptedInput } from "../../engine/input/manifests.ts";
import { type Remark, remarkOn } from "./remark.ts";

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
      ? remarkOn("does not fit", `Kubernetes ${clusterVersion} no longer serves the kinds of these`, removedObjects)
      : remarkOn("fits", "Left out, because Kubernetes has removed their kinds", removedObjects),
    ...remarkOn("unknown", "Unknown fields, which kubectl and Helm 4 refuse", unknownFields),
  ];
}
