/** Finds the built-in kinds and fields of manifests that a cluster may not know. */
import type { KubeObject } from "../../../api/meta.ts";
import { type ApiRules, defaultRules } from "../../input/api_rules.ts";
import type { AcceptedInput } from "../../input/manifests.ts";
import { nameOf } from "../../objects/objects.ts";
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
      ? remarkOn("kind-not-served", removedObjects, { clusterVersion })
      : remarkOn("not-modelled", removedObjects.map((object) => ({ object, reason: "its kind" }))),
    ...remarkOn("unknown-field", unknownFields.map(({ object, field }) => ({ object, item: field }))),
  ];
}

/** The control plane may be newer than the kubelets, or have the gate enabled, and would then keep these fields. */
export function disabledFieldRemarks(given: readonly KubeObject[], rules: ApiRules): Remark[] {
  const usual = defaultRules();
  if (rules.features.version === usual.features.version) return [];
  const fields = given.flatMap((each) =>
    rules.disabledPaths(each, usual).map((item) => ({ object: nameOf(each), item }))
  );
  return remarkOn("field-disabled", fields);
}
