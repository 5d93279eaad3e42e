/** The idempotent CSI calls that stage, publish and expand a volume. */
import { csiMetadataKeys, replaceClaimConditions, uniqueVolumeName, volumeCapability } from "../../../api/csi.ts";
import type {
  CSIDriverSpec,
  CSIPersistentVolumeSource,
  CSIVolumeSource,
  PersistentVolume,
  PersistentVolumeClaim,
  PersistentVolumeSpec,
  Pod,
} from "../../../api/gen/types.ts";
import { parseInteger } from "../../../api/quantity.ts";
import { persistentVolumeClaims, persistentVolumes } from "../../../api/resources.ts";
import type { RestClient } from "../../../client/mod.ts";
import { readSecret } from "../../../client/secrets.ts";
import { describeFailure, hasGrpcCode, isFinalError, sha256Hex, toPairs } from "../../../platform/csi/mod.ts";
import type { Tokens } from "../tokens.ts";
import type { Plugin } from "./plugins.ts";
import { pathsOf, type PublishedVolume } from "./records.ts";

/** A CSI volume that a pod requests. An inline volume is represented as a PersistentVolume spec. */
export interface DesiredVolume {
  readonly pod: Readonly<Pod>;
  readonly name: string;
  readonly spec: Readonly<PersistentVolumeSpec> & { readonly csi: CSIPersistentVolumeSource };
  readonly readOnly: boolean;
  readonly tokens: Tokens;
}

export interface VolumeUse extends DesiredVolume {
  readonly publication: PublishedVolume;
  readonly terms: Readonly<CSIDriverSpec>;
  /** The publish context that the driver returned when it attached the volume. */
  readonly attachment: Readonly<Record<string, string>>;
}

const prefix = "csi.storage.k8s.io/";

export function inlineVolume(pod: Readonly<Pod>, name: string, source: CSIVolumeSource): Omit<DesiredVolume, "tokens"> {
  const { uid = "", namespace = "" } = pod.metadata ?? {};
  const nodePublishSecretRef = { name: source.nodePublishSecretRef?.name ?? "", namespace };
  const csi = { ...source, nodePublishSecretRef, volumeHandle: `csi-${sha256Hex(uid + name)}` };
  return { pod, name, spec: { csi, accessModes: ["ReadWriteOnce"] }, readOnly: source.readOnly ?? false };
}

export function needsStaging(plugin: Plugin, { isInline }: PublishedVolume): boolean {
  return plugin.can("stage") && !isInline;
}

function commonRequestFields(plugin: Plugin, { pod, spec, publication, attachment }: VolumeUse) {
  const group = plugin.can("mountGroup") ? pod.spec?.securityContext?.fsGroup : undefined;
  return {
    volume_id: spec.csi.volumeHandle,
    publish_context: toPairs(attachment),
    staging_target_path: needsStaging(plugin, publication) ? plugin.root + pathsOf(publication).staging : "",
    volume_capability: volumeCapability(spec, { countsWriters: plugin.can("countsWriters"), group }),
  };
}

export async function stageVolume(client: RestClient, plugin: Plugin, use: VolumeUse): Promise<void> {
  const { nodeStageSecretRef, volumeAttributes } = use.spec.csi;
  const secrets = await readSecret(client, nodeStageSecretRef);
  await plugin.call("NodeStageVolume", {
    ...commonRequestFields(plugin, use),
    secrets,
    volume_context: toPairs(volumeAttributes),
  });
}

export async function publishVolume(client: RestClient, plugin: Plugin, use: VolumeUse): Promise<void> {
  const { pod, spec: { csi }, terms, publication } = use;
  // These keys override the user-supplied volume attributes, because drivers trust them to identify the pod.
  const identity = terms.podInfoOnMount !== true ? {} : {
    [`${prefix}pod.name`]: pod.metadata?.name ?? "",
    [`${prefix}pod.namespace`]: pod.metadata?.namespace ?? "",
    [`${prefix}pod.uid`]: publication.podUid,
    [`${prefix}serviceAccount.name`]: pod.spec?.serviceAccountName ?? "",
    [`${prefix}ephemeral`]: String(publication.isInline),
  };
  const tokens = await tokensFor(use);
  const asSecret = terms.serviceAccountTokenInSecrets === true;
  await plugin.call("NodePublishVolume", {
    ...commonRequestFields(plugin, use),
    target_path: plugin.root + pathsOf(publication).target,
    readonly: use.readOnly,
    secrets: [...await readSecret(client, csi.nodePublishSecretRef), ...toPairs(asSecret ? tokens : {})],
    volume_context: toPairs({ ...csi.volumeAttributes, ...identity, ...(asSecret ? {} : tokens) }),
  });
}

async function tokensFor({ pod, terms: { tokenRequests = [] }, tokens }: VolumeUse): Promise<Record<string, string>> {
  const found = await Promise.all(
    tokenRequests.map(async (
      { audience = "", expirationSeconds = 3600 },
    ) => [audience, await tokens.get(pod, audience, expirationSeconds)]),
  );
  return found.length === 0 ? {} : { [`${prefix}serviceAccount.tokens`]: JSON.stringify(Object.fromEntries(found)) };
}

/** Returns whether the kubelet must apply the pod's `fsGroup` to the volume's files. */
export function appliesFsGroup(plugin: Plugin, { spec, terms, readOnly }: VolumeUse): boolean {
  if (readOnly || spec.volumeMode === "Block" || plugin.can("mountGroup") || terms.fsGroupPolicy === "None") {
    return false;
  }
  if (terms.fsGroupPolicy === "File") return true;
  return (spec.csi.fsType ?? "") !== "" && (spec.accessModes ?? []).some((mode) => mode.startsWith("ReadWriteOnce"));
}

/**
 * Performs the node side of a volume's expansion.
 * @param sizes the bytes that each volume has on this node, by its unique name. It is updated
 * @return whether the volume was expanded
 * @see kubernetes pkg/volume/util/operationexecutor/node_expander.go
 */
export async function expandVolume(
  client: RestClient,
  plugin: Plugin,
  use: VolumeUse,
  { now, sizes }: { readonly now: number; readonly sizes: Map<string, number> },
): Promise<boolean> {
  const { name = "", namespace = "" } = use.spec.claimRef ?? {};
  const volume = uniqueVolumeName(use.publication);
  if (use.publication.isInline || use.readOnly && sizes.has(volume)) return false;
  let claim = await client.get<PersistentVolumeClaim>(persistentVolumeClaims, name, namespace);
  const claimBytes = parseInteger(claim.status?.capacity?.["storage"] ?? "0");
  const hasGrown = claimBytes > sizes.getOrInsert(volume, claimBytes);
  if (use.readOnly) return false;
  async function expandTo(bytes: number): Promise<void> {
    await plugin.call("NodeExpandVolume", {
      ...commonRequestFields(plugin, use),
      volume_path: plugin.root + pathsOf(use.publication).target,
      capacity_range: { required_bytes: bytes },
      secrets: await readSecret(client, use.spec.csi.nodeExpandSecretRef),
    });
    sizes.set(volume, bytes);
  }
  const state = claim.status?.allocatedResourceStatuses?.["storage"];
  // Older external resizers set only the condition.
  const isPending = state === undefined
    ? claim.status?.conditions?.some(({ type }) => type === "FileSystemResizePending")
    : state === "NodeResizePending" || state === "NodeResizeInProgress";
  if (isPending !== true) {
    // The first node of a shared volume completes the claim, and each of the others still has to expand its own mount.
    const isBehind = hasGrown && state === undefined && plugin.can("expand") && needsEveryNode(claim);
    if (isBehind) await expandTo(claimBytes);
    return isBehind;
  }
  async function report(storage: string | null, more: object = {}): Promise<void> {
    const status = { allocatedResourceStatuses: storage === null ? null : { storage }, ...more };
    const patch = { metadata: { resourceVersion: claim.metadata?.resourceVersion }, status };
    claim = await client.patch(persistentVolumeClaims, { name, namespace, subresource: "status" }, "merge", patch);
  }
  const { capacity } = (await client.get<PersistentVolume>(persistentVolumes, use.name)).spec ?? {};
  await report("NodeResizeInProgress");
  try {
    await expandTo(parseInteger(capacity?.["storage"] ?? "0"));
  } catch (error) {
    const conditions = replaceClaimConditions(claim, "resize", { NodeResizeError: describeFailure(error) }, now);
    const isInfeasible = hasGrpcCode(error, "invalidArgument", "outOfRange", "notFound", "unimplemented");
    if (isFinalError(error)) {
      await report(isInfeasible ? "NodeResizeInfeasible" : "NodeResizeInProgress", { conditions });
    }
    throw error;
  }
  await report(null, { capacity, conditions: replaceClaimConditions(claim, "resize", {}, now) });
  return true;
}

function needsEveryNode({ metadata, spec }: PersistentVolumeClaim): boolean {
  return spec?.accessModes?.includes("ReadWriteMany") === true &&
    metadata?.annotations?.[csiMetadataKeys.needsNoNodeExpansion] === undefined;
}
