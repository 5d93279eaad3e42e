import type {
  PersistentVolume,
  PersistentVolumeClaim,
  Pod,
  StorageClass,
  Volume,
  VolumeProjection,
} from "../../../../../api/gen/types.ts";
import type { KubeObject } from "../../../../../api/meta.ts";
import { pods } from "../../../../../api/resources.ts";
import { formatAge } from "../../../../../api/table/duration.ts";
import { goText } from "../output/json.ts";
import { targetOf } from "../selection.ts";
import type { KubectlSession } from "../session.ts";
import {
  fields,
  indented,
  labelsAndAnnotations,
  type Lines,
  listed,
  names,
  notModelled,
  pairs,
  section,
} from "./layout.ts";

export function volumeLines({ name: _name, ...source }: Partial<Volume>): Lines {
  const { emptyDir, hostPath, configMap, secret, persistentVolumeClaim: claim, projected, downwardAPI } = source;
  if (emptyDir) {
    return fields({
      Type: "EmptyDir (a temporary directory that shares a pod's lifetime)",
      Medium: emptyDir.medium ?? "",
      SizeLimit: emptyDir.sizeLimit ?? "<unset>",
    });
  }
  if (hostPath) {
    return fields({
      Type: "HostPath (bare host directory volume)",
      Path: hostPath.path,
      HostPathType: hostPath.type ?? "<none>",
    });
  }
  if (configMap) {
    return fields({
      Type: "ConfigMap (a volume populated by a ConfigMap)",
      Name: configMap.name,
      Optional: configMap.optional ?? false,
    });
  }
  if (secret) {
    return fields({
      Type: "Secret (a volume populated by a Secret)",
      SecretName: secret.secretName,
      Optional: secret.optional ?? false,
    });
  }
  if (claim) {
    return fields({
      Type: "PersistentVolumeClaim (a reference to a PersistentVolumeClaim in the same namespace)",
      ClaimName: claim.claimName,
      ReadOnly: claim.readOnly ?? false,
    });
  }
  if (projected) {
    return [
      "Type:\tProjected (a volume that contains injected data from multiple sources)",
      projected.sources?.map(projectionLines),
    ];
  }
  if (!downwardAPI) return notModelled(source, ...Object.keys(source));
  return [
    "Type:\tDownwardAPI (a volume populated by information about the pod)",
    "Items:",
    downwardAPI.items?.map(({ fieldRef, resourceFieldRef, path }) =>
      `  ${fieldRef?.fieldPath ?? resourceFieldRef?.resource} -> ${path}`
    ),
  ];
}

function projectionLines({ secret, configMap, downwardAPI, serviceAccountToken }: VolumeProjection): Lines {
  const named = secret ?? configMap;
  return fields({
    SecretName: secret?.name,
    ConfigMapName: configMap?.name,
    Optional: named && (named.optional ?? false),
    DownwardAPI: downwardAPI && true,
    TokenExpirationSeconds: serviceAccountToken?.expirationSeconds,
  });
}

export function phaseText({ metadata }: KubeObject, phase: string | undefined, now: number): string {
  return metadata?.deletionTimestamp
    ? `Terminating (lasts ${formatAge(metadata.deletionTimestamp, now)})`
    : phase ?? "";
}

function modesText(modes: readonly string[] = []): string {
  const short = { ReadWriteOnce: "RWO", ReadOnlyMany: "ROX", ReadWriteMany: "RWX", ReadWriteOncePod: "RWOP" };
  return Object.entries(short).filter(([mode]) => modes.includes(mode)).map(([, text]) => text).join(",");
}

export async function describeClaim(claim: PersistentVolumeClaim, { client, now }: KubectlSession): Promise<Lines> {
  const { metadata, spec, status } = claim;
  const { name, namespace } = targetOf(claim);
  const users = (await client.list<Pod>(pods, { namespace })).items.filter((pod) =>
    pod.spec?.volumes?.some((each) => each.persistentVolumeClaim?.claimName === name)
  );
  return [
    names(claim),
    fields({
      StorageClass: spec?.storageClassName ?? "",
      Status: phaseText(claim, status?.phase, now),
      Volume: spec?.volumeName ?? "",
    }),
    labelsAndAnnotations(claim),
    fields({
      Finalizers: goText(metadata?.finalizers ?? []),
      Capacity: spec?.volumeName ? status?.capacity?.storage ?? 0 : "",
      "Access Modes": modesText(status?.accessModes),
      VolumeMode: spec?.volumeMode,
      "Used By": listed(users.map((pod) => targetOf(pod).name)),
    }),
    notModelled({ ...spec, ...status }, "dataSource", "conditions"),
  ];
}

export function describeVolume(volume: PersistentVolume, { now }: KubectlSession): Lines {
  const { metadata, spec = {}, status } = volume;
  const { claimRef, hostPath, local, csi } = spec;
  const terms = spec.nodeAffinity?.required?.nodeSelectorTerms.map(({ matchExpressions }) =>
    listed(
      matchExpressions?.map(({ key, operator, values }) =>
        `${key} ${operator.toLowerCase()}${values ? ` [${values.join(", ")}]` : ""}`
      ),
    )
  );
  const source = hostPath && volumeLines({ hostPath }) ||
    local &&
      fields({ Type: "LocalVolume (a persistent volume backed by local storage on a node)", Path: local.path }) ||
    csi && fields({
        Type: "CSI (a Container Storage Interface (CSI) volume source)",
        Driver: csi.driver,
        FSType: csi.fsType ?? "",
        VolumeHandle: csi.volumeHandle,
        ReadOnly: csi.readOnly ?? false,
        VolumeAttributes: listed(indented(indented(csi.volumeAttributes ? pairs(csi.volumeAttributes) : "<none>"))),
      });
  return [
    names(volume),
    labelsAndAnnotations(volume),
    fields({
      Finalizers: goText(metadata?.finalizers ?? []),
      StorageClass: spec.storageClassName ?? "",
      Status: phaseText(volume, status?.phase, now),
      Claim: claimRef ? `${claimRef.namespace}/${claimRef.name}` : "",
      "Reclaim Policy": spec.persistentVolumeReclaimPolicy,
      "Access Modes": modesText(spec.accessModes),
      VolumeMode: spec.volumeMode,
      Capacity: spec.capacity?.storage,
      "Node Affinity": terms ? "" : "<none>",
    }),
    terms && ["  Required Terms:\t", terms.map((term, at) => `    Term ${at}:\t${term}`)],
    `Message:\t${status?.message ?? ""}`,
    "Source:",
    indented(indented(source ?? "(The description of this source is not modelled.)")),
  ];
}

export function describeStorageClass(storageClass: Partial<StorageClass>): Lines {
  const { metadata, provisioner, parameters, allowVolumeExpansion, mountOptions, reclaimPolicy, volumeBindingMode } =
    storageClass;
  return [
    fields({
      Name: metadata?.name,
      IsDefaultClass: metadata?.annotations?.["storageclass.kubernetes.io/is-default-class"] === "true" ? "Yes" : "No",
      Annotations: pairs(metadata?.annotations).join(",") || "<none>",
      Provisioner: provisioner,
      Parameters: pairs(parameters).join(",") || "<none>",
      AllowVolumeExpansion: allowVolumeExpansion === undefined ? "<unset>" : allowVolumeExpansion ? "True" : "False",
    }),
    section("MountOptions", mountOptions, "<none>"),
    fields({ ReclaimPolicy: reclaimPolicy, VolumeBindingMode: volumeBindingMode }),
    notModelled(storageClass, "allowedTopologies"),
  ];
}
