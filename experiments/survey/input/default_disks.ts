/** Gives the claims of manifests that name no class the disks that a cloud would give them. */
import type { StorageClass } from "../../../api/gen/types.ts";
import { localProvisioner, storageClassNameOf, zonalParameter } from "../../../api/volume_binding.ts";
import type { Input } from "../../input/mod.ts";
import { assumption } from "../../objects/assumption.ts";
import { claimsOf, ofKind } from "../../objects/objects.ts";

export const defaultClassFile = "input/default-class.yaml";

/** The default class of nearly every real cluster makes disks, whereas this cluster's own makes shared directories. */
export const defaultDisks: StorageClass = {
  apiVersion: "storage.k8s.io/v1",
  kind: "StorageClass",
  metadata: { name: "default-disks", annotations: { "storageclass.kubernetes.io/is-default-class": "true" } },
  provisioner: localProvisioner,
  volumeBindingMode: "WaitForFirstConsumer",
  parameters: { [zonalParameter]: "true" },
};

/** A claim that many nodes use needs the shared directories of the cluster's own class. */
export function needsDefaultDisks({ objects }: Input): boolean {
  const all = objects.map(({ object }) => object);
  const claims = all.flatMap(claimsOf).filter((claim) => storageClassNameOf(claim) === undefined);
  return claims.length > 0 && ofKind(all, "StorageClass").length === 0 &&
    claims.every(({ spec }) => !spec?.accessModes?.some((mode) => mode.endsWith("Many")));
}

export function withDefaultDisks({ objects, assumptions }: Input): Input {
  const assumed = "Claims without a class get a stand-in for a cloud's disk, which stays in its zone and is used on " +
    "one node at a time.";
  return {
    objects: [{ object: defaultDisks, file: defaultClassFile }, ...objects],
    assumptions: [...assumptions, assumption("stand-in", defaultDisks, "", assumed)],
  };
}
