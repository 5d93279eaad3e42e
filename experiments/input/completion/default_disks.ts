/** Gives the claims that name no class the disks that a cloud would give them. */
import type { StorageClass } from "../../../api/gen/types.ts";
import { clone } from "../../../api/json_value.ts";
import type { KubeObject } from "../../../api/meta.ts";
import {
  crashTestParameter,
  defaultStorageClass,
  localProvisioner,
  storageClassNameOf,
  zonalParameter,
} from "../../../api/volume_binding.ts";
import type { ManifestObject } from "../../../cluster/model/mod.ts";
import { assumption } from "../../objects/assumption.ts";
import { claimsOf, nameOf, ofKind } from "../../objects/objects.ts";
import type { Input } from "../types.ts";

const defaultAnnotation = "storageclass.kubernetes.io/is-default-class";

/** The default class of nearly every real cluster makes disks, whereas this cluster's own makes shared directories. */
export const defaultDisks: StorageClass = {
  apiVersion: "storage.k8s.io/v1",
  kind: "StorageClass",
  metadata: { name: "default-disks", annotations: { [defaultAnnotation]: "true" } },
  provisioner: localProvisioner,
  volumeBindingMode: "WaitForFirstConsumer",
  allowVolumeExpansion: true,
  parameters: { [zonalParameter]: "true" },
};

type Claim = ReturnType<typeof claimsOf>[number];

export function isShared({ spec }: Claim): boolean {
  return spec?.accessModes?.some((mode) => mode.endsWith("Many")) ?? false;
}

function classlessClaimsOf(object: KubeObject): Claim[] {
  return claimsOf(object).filter((claim) => storageClassNameOf(claim) === undefined);
}

export function hasDefaultClass(objects: readonly KubeObject[]): boolean {
  return ofKind(objects, "StorageClass").some(({ metadata }) => metadata?.annotations?.[defaultAnnotation] === "true");
}

export function needsDefaultDisks(objects: readonly KubeObject[]): boolean {
  return !hasDefaultClass(objects) &&
    objects.flatMap(classlessClaimsOf).some((claim) => !isShared(claim));
}

/** @param losesPower whether the disks forget the writes that were not synced */
export function withDefaultDisks(
  { objects, assumptions }: Input,
  { losesPower = false, existing = [] }: { readonly losesPower?: boolean; readonly existing?: readonly KubeObject[] } =
    {},
): Input {
  const parameters = { ...defaultDisks.parameters, ...losesPower && { [crashTestParameter]: "true" } };
  const assumed = "Claims without a class get a stand-in for a cloud's disk, which stays in its zone and is used on " +
    `one node at a time.${losesPower ? " It loses unsynced writes with its power." : ""}`;
  return {
    objects: [
      { object: { ...defaultDisks, parameters } as StorageClass, file: "the default class" },
      ...withSharedClass(objects, existing),
    ],
    assumptions: [...assumptions, assumption("stand-in", defaultDisks, "", assumed)],
  };
}

/** A claim that many nodes use needs the shared directories of the cluster's own class. An existing one cannot change. */
export function withSharedClass(objects: readonly ManifestObject[], existing: readonly KubeObject[]): ManifestObject[] {
  const names = new Set(existing.map(nameOf));
  return objects.map((each) => {
    if (!classlessClaimsOf(each.object).some(isShared) || names.has(nameOf(each.object))) return each;
    const object = clone(each.object);
    for (const { spec = {} } of classlessClaimsOf(object).filter(isShared)) {
      spec.storageClassName = defaultStorageClass.metadata?.name ?? "";
    }
    return { ...each, object };
  });
}
