/** Adapts manifests to a cluster in which no operator runs and nothing else is installed. */
import type {
  Deployment,
  HorizontalPodAutoscaler,
  PersistentVolumeClaim,
  Service,
  StatefulSet,
} from "../../api/gen/types.ts";
import type { KubeObject } from "../../api/meta.ts";
import { resources } from "../../api/resources.ts";
import { defaultStorageClass } from "../../api/volume_binding.ts";
import type { ManifestObject } from "../../cluster/model/mod.ts";
import { namespaceOf } from "./losses.ts";

/** These send requests to a pod, which would never answer. */
const needsServer = /^((Validating|Mutating)WebhookConfiguration|APIService|CustomResourceDefinition)$/;

/** @returns the objects to apply, and the kinds that are left out */
export function adaptManifests(all: readonly ManifestObject[]): { objects: ManifestObject[]; skippedKinds: string[] } {
  const isApplied = ({ object: { kind = "", apiVersion = "" } }: ManifestObject) =>
    !needsServer.test(kind) &&
    resources.some(({ group }) => group === (apiVersion.includes("/") ? apiVersion.split("/")[0] : ""));
  const objects = all.filter(isApplied).map((each) => ({ ...each, object: adapted(each.object, all) }));
  const skippedKinds = [...new Set(all.filter((each) => !isApplied(each)).map(({ object }) => object.kind ?? ""))];
  return { objects: [...missingStorageClasses(objects), ...objects], skippedKinds };
}

/** The casts are safe, because each follows a check of the kind. */
function adapted(object: KubeObject, all: readonly ManifestObject[]): KubeObject {
  const withSpec = (spec: object) => Object.assign({}, object, { spec: { ...(object as Service).spec, ...spec } });
  // Such a Service lets peers find each other. Its clients still need a pod that is ready.
  if (object.kind === "Service" && (object as Service).spec?.publishNotReadyAddresses) {
    return withSpec({ publishNotReadyAddresses: false });
  }
  if (object.kind !== "Deployment" && object.kind !== "StatefulSet") return object;
  const autoscaler = all.map((each) => each.object as HorizontalPodAutoscaler).find((each) =>
    each.kind === "HorizontalPodAutoscaler" && namespaceOf(each) === namespaceOf(object) &&
    each.spec?.scaleTargetRef?.kind === object.kind && each.spec?.scaleTargetRef?.name === object.metadata?.name
  );
  const { replicas = 1 } = (object as Deployment).spec ?? {};
  const { minReplicas = 1 } = autoscaler?.spec ?? {};
  return replicas > 0 && minReplicas > replicas ? withSpec({ replicas: minReplicas }) : object;
}

/** Returns a stand-in for each StorageClass of the real cluster that a claim names. */
function missingStorageClasses(objects: readonly ManifestObject[]): ManifestObject[] {
  const known = new Set(
    [defaultStorageClass, ...objects.map(({ object }) => object)].flatMap(({ kind = "StorageClass", metadata }) =>
      kind === "StorageClass" ? metadata?.name ?? [] : []
    ),
  );
  const hasOwnVolumes = objects.some(({ object }) => object.kind === "PersistentVolume");
  return hasOwnVolumes ? [] : objects.flatMap(({ object, file }) => {
    const claims = object.kind === "PersistentVolumeClaim"
      ? [object as PersistentVolumeClaim]
      : (object as StatefulSet).spec?.volumeClaimTemplates ?? [];
    return claims.flatMap(({ spec: { storageClassName: name } = {} }) => {
      if (!name || known.has(name)) return [];
      known.add(name);
      return [{
        file,
        object: { ...defaultStorageClass, apiVersion: "storage.k8s.io/v1", kind: "StorageClass", metadata: { name } },
      }];
    });
  });
}
