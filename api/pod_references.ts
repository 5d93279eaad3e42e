import { asRecord, getPath, items, text } from "./json_value.ts";
import type { KubeObject } from "./meta.ts";

type ReferencedResource = "configmaps" | "secrets" | "persistentvolumeclaims" | "resourceclaims";

export const podReferences: Readonly<Record<ReferencedResource, (pod: KubeObject) => string[]>> = {
  configmaps: (pod) => [
    ...volumesOf(pod).map((volume) => text(getPath(volume, "configMap", "name"))),
    ...projectedSources(pod).map((source) => text(getPath(source, "configMap", "name"))),
    ...environment(pod, "configMapKeyRef", "configMapRef"),
  ],
  secrets: (pod) => [
    ...items(getPath(pod, "spec", "imagePullSecrets")).map((it) => text(asRecord(it)["name"])),
    ...volumesOf(pod).map((volume) => text(getPath(volume, "secret", "secretName"))),
    ...volumesOf(pod).map((volume) => text(getPath(volume, "csi", "nodePublishSecretRef", "name"))),
    ...projectedSources(pod).map((source) => text(getPath(source, "secret", "name"))),
    ...environment(pod, "secretKeyRef", "secretRef"),
  ],
  persistentvolumeclaims: (pod) =>
    volumesOf(pod).map((volume) =>
      volume["ephemeral"] === undefined
        ? text(getPath(volume, "persistentVolumeClaim", "claimName"))
        : `${pod.metadata?.name ?? ""}-${text(volume["name"])}`
    ),
  resourceclaims: (pod) => [
    ...items(getPath(pod, "spec", "resourceClaims")).map((it) => text(asRecord(it)["resourceClaimName"])),
    ...items(getPath(pod, "status", "resourceClaimStatuses")).map((it) => text(asRecord(it)["resourceClaimName"])),
  ],
};

function volumesOf(pod: KubeObject): Record<string, unknown>[] {
  return items(getPath(pod, "spec", "volumes")).map(asRecord);
}

function projectedSources(pod: KubeObject): unknown[] {
  return volumesOf(pod).flatMap((volume) => [...items(getPath(volume, "projected", "sources"))]);
}

function environment(pod: KubeObject, oneKey: string, allKeys: string): string[] {
  const spec = asRecord(getPath(pod, "spec"));
  const containers = [
    ...items(spec["initContainers"]),
    ...items(spec["containers"]),
    ...items(spec["ephemeralContainers"]),
  ].map(asRecord);
  return containers.flatMap((container) => [
    ...items(container["env"]).map((it) => text(getPath(it, "valueFrom", oneKey, "name"))),
    ...items(container["envFrom"]).map((it) => text(getPath(it, allKeys, "name"))),
  ]);
}
