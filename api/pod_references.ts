import { dig, items, record, text } from "./json_value.ts";
import type { KubeObject } from "./meta.ts";

type ReferencedResource = "configmaps" | "secrets" | "persistentvolumeclaims" | "resourceclaims";

export const podReferences: Readonly<Record<ReferencedResource, (pod: KubeObject) => string[]>> = {
  configmaps: (pod) => [
    ...volumesOf(pod).map((volume) => text(dig(volume, "configMap", "name"))),
    ...projectedSources(pod).map((source) => text(dig(source, "configMap", "name"))),
    ...environment(pod, "configMapKeyRef", "configMapRef"),
  ],
  secrets: (pod) => [
    ...items(dig(pod, "spec", "imagePullSecrets")).map((it) => text(record(it)["name"])),
    ...volumesOf(pod).map((volume) => text(dig(volume, "secret", "secretName"))),
    ...volumesOf(pod).map((volume) => text(dig(volume, "csi", "nodePublishSecretRef", "name"))),
    ...projectedSources(pod).map((source) => text(dig(source, "secret", "name"))),
    ...environment(pod, "secretKeyRef", "secretRef"),
  ],
  persistentvolumeclaims: (pod) =>
    volumesOf(pod).map((volume) =>
      volume["ephemeral"] === undefined
        ? text(dig(volume, "persistentVolumeClaim", "claimName"))
        : `${pod.metadata?.name ?? ""}-${text(volume["name"])}`
    ),
  resourceclaims: (pod) => [
    ...items(dig(pod, "spec", "resourceClaims")).map((it) => text(record(it)["resourceClaimName"])),
    ...items(dig(pod, "status", "resourceClaimStatuses")).map((it) => text(record(it)["resourceClaimName"])),
  ],
};

function volumesOf(pod: KubeObject): Record<string, unknown>[] {
  return items(dig(pod, "spec", "volumes")).map(record);
}

function projectedSources(pod: KubeObject): unknown[] {
  return volumesOf(pod).flatMap((volume) => [...items(dig(volume, "projected", "sources"))]);
}

function environment(pod: KubeObject, oneKey: string, allKeys: string): string[] {
  const spec = record(dig(pod, "spec"));
  const containers = [
    ...items(spec["initContainers"]),
    ...items(spec["containers"]),
    ...items(spec["ephemeralContainers"]),
  ].map(record);
  return containers.flatMap((container) => [
    ...items(container["env"]).map((it) => text(dig(it, "valueFrom", oneKey, "name"))),
    ...items(container["envFrom"]).map((it) => text(dig(it, allKeys, "name"))),
  ]);
}
