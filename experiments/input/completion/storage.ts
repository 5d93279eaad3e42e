/** Gives every claim a volume, although the real cluster's storage drivers do not run. */
import type { PersistentVolume, PersistentVolumeClaim, StorageClass } from "../../../api/gen/types.ts";
import { diskClasses } from "../../../api/local_classes.ts";
import type { KubeObject } from "../../../api/meta.ts";
import {
  crashTestParameter,
  defaultStorageClass,
  localProvisioner,
  storageClassNameOf,
  zonalParameter,
} from "../../../api/volume_binding.ts";
import { noProvisioner, sharedProvisioners } from "../../objects/attachment.ts";
import { claimsOf, nameOf, namespaceOf, ofKind } from "../../objects/objects.ts";
import { isShared } from "./default_disks.ts";
import type { Draft } from "./draft.ts";

type Claim = ReturnType<typeof claimsOf>[number];

export function completeStorage(draft: Draft): void {
  const adaptsStorage = !draft.target.runsContainers && !draft.target.keepsStorage;
  if (adaptsStorage) renameDefaultClass(draft);
  addClaims(draft);
  const volumes = ofKind<PersistentVolume>([...draft.objects, ...draft.cluster], "PersistentVolume");
  const classesWithVolumes = new Set(volumes.map((each) => storageClassNameOf(each) ?? ""));
  const claims = draft.objects.flatMap((object) => claimsOf(object).map((claim) => ({ object, claim })));
  const sharedClasses = new Set(
    claims.filter(({ claim }) => isShared(claim)).map(({ claim }) => storageClassNameOf(claim)),
  );
  for (const { object, claim } of claims) {
    const { volumeName } = claim.spec ?? {};
    if (volumeName && draft.has("PersistentVolume", volumeName)) continue;
    if (adaptsStorage) omitClaimFields(draft, object, claim);
    const name = storageClassNameOf(claim);
    if (classesWithVolumes.has(name ?? "") && !volumeName && !hasDrivers(volumes, name)) continue;
    if (!draft.target.listedKinds.has("PersistentVolume")) provisionInstead(draft, object, claim);
    if (!name || name === defaultStorageClass.metadata?.name || !draft.needsStandIn("StorageClass", name)) continue;
    const builtIn = diskClasses.find(({ metadata }) => metadata?.name === name);
    // A cluster with containers has the class itself, and a simulated one has only the default class.
    if (builtIn !== undefined && draft.target.runsContainers) continue;
    const disks = builtIn === undefined
      ? disksOf({ ...draft.target, isShared: sharedClasses.has(name) })
      : { fields: builtIn, text: "Simulated pods use each volume on one node at a time, and write nothing to it." };
    const storageClass = { apiVersion: "storage.k8s.io/v1", kind: "StorageClass", ...disks.fields, metadata: { name } };
    draft.addStandIn(storageClass, object, `A stand-in is created. ${disks.text}`);
  }
  if (!adaptsStorage) return;
  for (const each of draft.ownOfKind<StorageClass>("StorageClass")) {
    const { provisioner, metadata: { name = "" } = {} } = each;
    if (provisioner === localProvisioner || provisioner === noProvisioner && classesWithVolumes.has(name)) continue;
    const disks = disksOf({ isShared: sharedClasses.has(name) || sharedProvisioners.test(provisioner) });
    Object.assign(each, disks.fields);
    draft.assume("stand-in", each, "provisioner", `A stand-in provisions for ${provisioner}. ${disks.text}`);
  }
}

/** GKE's class has the name of this cluster's default class, which exists already and whose driver cannot be changed. */
function renameDefaultClass(draft: Draft): void {
  const taken = defaultStorageClass.metadata?.name ?? "";
  const own = draft.own<StorageClass>("StorageClass", taken);
  if (own === undefined || own.provisioner === localProvisioner) return;
  const name = `${taken}-stand-in`;
  draft.assume("stand-in", own, "metadata.name", `It is called ${name}, because the cluster has a class of its name.`);
  draft.rename(own, name);
  const users = [...draft.objects.flatMap(claimsOf), ...draft.ownOfKind<PersistentVolume>("PersistentVolume")];
  for (const { spec } of users) if (spec?.storageClassName === taken) spec.storageClassName = name;
}

/** Whether a class's volumes were provisioned, so that further claims get new ones. */
function hasDrivers(volumes: readonly PersistentVolume[], name: string | undefined): boolean {
  return volumes.some((each) => storageClassNameOf(each) === name && each.spec?.claimRef?.uid !== undefined);
}

function disksOf(
  { isShared, losesPower }: { readonly isShared: boolean; readonly losesPower?: boolean },
): { fields: StorageClass; text: string } {
  return {
    fields: {
      provisioner: localProvisioner,
      // A claim that waits for its first pod draws the pods that arrive meanwhile to the same node.
      ...!isShared && { volumeBindingMode: "WaitForFirstConsumer" },
      parameters: isShared ? {} : { [zonalParameter]: "true", ...losesPower && { [crashTestParameter]: "true" } },
    },
    text: isShared
      ? "Every node can use its volumes."
      : "Each volume stays in the zone of its first pod, and is used on one node at a time.",
  };
}

/** A chart's `existingClaim` names a claim that was made by hand. */
function addClaims(draft: Draft): void {
  for (const { object, pod } of draft.pods) {
    const namespace = namespaceOf(object);
    // A StatefulSet's template wins over a volume of the same name.
    const templates = new Set(claimsOf(object).map(({ metadata }) => metadata?.name));
    for (const { name: volume, persistentVolumeClaim } of pod.spec.volumes ?? []) {
      const name = persistentVolumeClaim?.claimName;
      if (!name || templates.has(volume) || !draft.needsStandIn("PersistentVolumeClaim", name, namespace)) continue;
      draft.addStandIn<PersistentVolumeClaim>(
        {
          apiVersion: "v1",
          kind: "PersistentVolumeClaim",
          metadata: { name, namespace },
          spec: {
            storageClassName: draft.target.sharedClassName,
            accessModes: ["ReadWriteMany"],
            resources: { requests: { storage: "1Gi" } },
          },
        },
        object,
        `A stand-in that every node can use is created, because ${nameOf(object)} needs it and the input lacks it.`,
      );
    }
  }
}

/** Removes what would bind the claim only to a volume that the input lacks. */
function provisionInstead(draft: Draft, object: KubeObject, { spec = {} }: Claim): void {
  if (!spec.volumeName && spec.selector === undefined && spec.storageClassName !== "") return;
  delete spec.volumeName;
  delete spec.selector;
  if (spec.storageClassName === "") delete spec.storageClassName;
  draft.assume(
    "stand-in",
    object,
    "volumeName",
    "The claim gets a new volume, because the input lacks the one that it asks for.",
  );
}

function omitClaimFields(draft: Draft, object: KubeObject, { spec = {} }: Claim): void {
  const isBlock = spec.volumeMode === "Block";
  const fields = (["dataSource", "dataSourceRef", "volumeAttributesClassName"] as const).filter((name) => spec[name]);
  for (const field of [...fields, ...isBlock ? ["volumeMode"] as const : []]) {
    delete spec[field];
    draft.assume(
      "stand-in",
      object,
      field,
      "The claim gets an ordinary empty volume, because simulated pods read nothing.",
    );
  }
}
