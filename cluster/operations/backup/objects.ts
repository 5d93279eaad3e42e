/** This module reads stored objects for a backup, and rewrites them for a restore. */
import { normalize } from "node:path";
import type { Node, PersistentVolume, Pod, Secret } from "../../../api/gen/types.ts";
import { asRecord, getPath, items, text } from "../../../api/json_value.ts";
import { nodes, persistentVolumes, pods, secrets } from "../../../api/resources.ts";
import { localProvisioner, localVolumeHandle, machineAddressAnnotation } from "../../../api/volume_binding.ts";
import { isEncrypted, isObjectKey, type StoredCodec, UnreadableValueError } from "../../../apiserver/mod.ts";
import { fromUtf8 } from "../../../base/bytes.ts";
import { omitUndefined } from "../../../base/objects.ts";
import type { Disk } from "../../../platform/mod.ts";
import { readBackup } from "../../../store/mod.ts";
import type { KeyValue } from "../../../store/types.ts";
import { clusterPaths } from "../../directory/mod.ts";
import { hasTokenOfOtherKey } from "../../host/pki/mod.ts";
import { belowVolumes, machineOf, requiredPathOf, type VolumeSite } from "../control/mod.ts";
import { isReady } from "../../model/mod.ts";
import { type KubernetesVersion, kubernetesVersions, minorOf } from "../../../api/versions/mod.ts";

const podSpecPaths: Readonly<Record<string, readonly string[]>> = {
  pods: ["spec"],
  cronjobs: ["spec", "jobTemplate", "spec", "template", "spec"],
  ...Object.fromEntries(
    ["deployments", "statefulsets", "daemonsets", "jobs", "controllers"]
      .map((resource) => [resource, ["spec", "template", "spec"]]),
  ),
};

const snapshotContentsPrefix = "/registry/snapshot.storage.k8s.io/volumesnapshotcontents/";

/** Returns "" for a key of another client of the store. */
function resourceOf({ key }: KeyValue): string {
  return isObjectKey(key) ? fromUtf8(key).split("/")[2] ?? "" : "";
}

export interface SavedObjects {
  readonly images: readonly string[];
  /** The bound volumes and their snapshots on this machine whose data must be in `volumes/`, as paths relative to it. */
  readonly volumes: readonly string[];
}

/**
 * Lists what the objects of a snapshot need beside the store, and checks that every one of them can be decrypted.
 * @throws UnreadableValueError
 */
export async function readSavedObjects(
  disk: Disk,
  snapshot: string,
  codec: StoredCodec,
  source: VolumeSite,
): Promise<SavedObjects> {
  const images = new Set<string>();
  const volumes: string[] = [];
  await readBackup(disk, snapshot, (block) => {
    for (const kv of block.kind === "pairs" ? block.pairs : []) {
      const resource = resourceOf(kv);
      if (Object.hasOwn(podSpecPaths, resource)) {
        for (const name of imagesOf(getPath(codec.decode(kv), ...podSpecPaths[resource] ?? []))) images.add(name);
      } else if (resource === "persistentvolumes") {
        // The cast is safe, because the apiserver validated the object.
        const path = requiredPathOf(codec.decode(kv) as PersistentVolume, source);
        if (path !== undefined) volumes.push(path);
      } else if (fromUtf8(kv.key).startsWith(snapshotContentsPrefix)) {
        const path = snapshotArchiveOf(codec.decode(kv), source.machine);
        if (path !== undefined) volumes.push(path);
      } else if (resource !== "") codec.decrypt(kv);
    }
  });
  images.delete("");
  return { images: [...images].sort(), volumes };
}

function imagesOf(podSpec: unknown): string[] {
  const { initContainers, containers, volumes } = asRecord(podSpec);
  return [
    ...[...items(initContainers), ...items(containers)].map((each) => text(getPath(each, "image"))),
    ...items(volumes).map((each) => text(getPath(each, "image", "reference"))),
  ];
}

/** Returns the archive, below `volumes/`, of a ready VolumeSnapshotContent of the default class on this machine. */
function snapshotArchiveOf(content: unknown, machine: string): string | undefined {
  const { metadata, spec, status } = asRecord(content);
  const isKept = getPath(status, "readyToUse") === true && getPath(metadata, "deletionTimestamp") === undefined;
  if (!isKept || getPath(spec, "driver") !== localProvisioner) return undefined;
  const [name, on = ""] = text(getPath(status, "snapshotHandle")).split("@");
  return on === machine ? `.snapshots/${name}.tar` : undefined;
}

interface JoinedNode {
  readonly node: string;
  readonly address: string;
}

export interface RewriteTarget {
  /** The saved cluster's directory, or null if the file does not record it. */
  readonly savedDirectory: string | null;
  readonly directory: string;
  /** Whether a node's kubelet starts with the restored cluster. */
  readonly isLocalNode: (node: string) => boolean;
  /** Set if the backup came from a joined machine and this machine is reachable by others. */
  readonly joined: JoinedNode | null;
  /** The IDs of the ServiceAccount keys that the restored cluster trusts. Absent if no controller issues tokens. */
  readonly tokenKeyIds?: readonly string[];
}

/** Matches the tail of a path inside any cluster's provisioned volume. */
const provisionedPath = /\/volumes\/(pvc-[0-9a-f-]{36}(?:\/.*)?)$/;

/** Adapts stored objects to the restored cluster, and collects what the restore has to wait for or report. */
export class ObjectRewriter {
  /** The UIDs of the pods that were Ready when the backup was taken. */
  readonly readyPods = new Set<string>();
  /** The machine of each local volume, by its handle; "" is the cluster's first machine. */
  readonly localVolumes = new Map<string, string>();
  /** The names of the PersistentVolumes whose data lie outside the cluster's directory. */
  readonly externalVolumes = new Set<string>();
  /** The directories below `volumes/` that users' own PersistentVolumes name. */
  readonly ownVolumes = new Set<string>();
  readonly #kubeletMinors = new Set<number>();
  /** Every member must be seeded with the same bytes, and encrypting twice gives different ones. */
  readonly #encrypted = new Map<string, Uint8Array>();
  readonly #target: RewriteTarget;
  readonly #codec: StoredCodec;

  constructor(target: RewriteTarget, codec: StoredCodec) {
    this.#target = target;
    this.#codec = codec;
  }

  /** @throws UnreadableValueError */
  rewrite(kv: KeyValue): Uint8Array {
    const key = fromUtf8(kv.key);
    const value = this.#encrypted.get(key) ?? this.#changed(kv);
    if (value !== null && isEncrypted(value)) this.#encrypted.set(key, value);
    return value ?? kv.value;
  }

  #changed(kv: KeyValue): Uint8Array | null {
    const codec = this.#codec;
    // The casts are safe, because the apiserver validated the objects.
    switch (resourceOf(kv)) {
      case "pods": {
        const pod = this.#markNotReady(codec.decode(kv) as Pod);
        return pod && codec.encode(kv.key, pods, pod);
      }
      case "persistentvolumes": {
        const volume = this.#relocate(codec.decode(kv) as PersistentVolume);
        return volume && codec.encode(kv.key, persistentVolumes, volume);
      }
      case "secrets": {
        const secret = this.#withoutRefusedToken(kv);
        return secret && codec.encode(kv.key, secrets, secret);
      }
      case "minions":
      case "nodes": {
        const saved = codec.decode(kv) as Node;
        this.#kubeletMinors.add(minorOf(saved.status?.nodeInfo?.kubeletVersion ?? ""));
        const node = readdressed(saved, this.#target.joined);
        return node && codec.encode(kv.key, nodes, node);
      }
      default:
        return null;
    }
  }

  /** The version of the newest saved Node, which is the only record of a snapshot's version. */
  get savedVersion(): KubernetesVersion | undefined {
    return kubernetesVersions.findLast((version) => this.#kubeletMinors.has(minorOf(version)));
  }

  /** Removes a token that the restored cluster would refuse from its Secret, so that the controller issues another. */
  #withoutRefusedToken(kv: KeyValue): Secret | null {
    const { tokenKeyIds } = this.#target;
    if (tokenKeyIds === undefined) return null;
    try {
      const secret = this.#codec.decode(kv) as Secret;
      const isReissued = secret.type === "kubernetes.io/service-account-token" && secret.immutable !== true;
      if (!isReissued || !hasTokenOfOtherKey(secret, tokenKeyIds)) return null;
      const { token: _, ...data } = secret.data ?? {};
      return { ...secret, data };
    } catch (error) {
      // A backup that lacks an encryption key is still restored, with a warning.
      if (error instanceof UnreadableValueError) return null;
      throw error;
    }
  }

  /** Marks a local pod as not Ready, so that `kubectl wait` and Services do not trust its stale status. */
  #markNotReady(pod: Pod): Pod | null {
    if (!isReady(pod) || !this.#target.isLocalNode(pod.spec?.nodeName ?? "")) return null;
    if (pod.metadata?.deletionTimestamp === undefined) this.readyPods.add(pod.metadata?.uid ?? "");
    const conditions = pod.status?.conditions?.map((each) =>
      ["Ready", "ContainersReady"].includes(each.type) ? { ...each, status: "False" } : each
    );
    const containerStatuses = pod.status?.containerStatuses?.map((each) => ({ ...each, ready: false }));
    return { ...pod, status: { ...pod.status, ...omitUndefined({ conditions, containerStatuses }) } };
  }

  /**
   * Rewrites a PersistentVolume's path to the new cluster directory. The path is informational for provisioned volumes,
   * which are found by handle, but user-defined volumes under `volumes/` are mounted by it.
   */
  #relocate(volume: PersistentVolume): PersistentVolume | null {
    const handle = localVolumeHandle(volume);
    const machine = machineOf(volume);
    if (handle !== undefined) this.localVolumes.set(handle, machine);
    const field = volume.spec?.local === undefined ? "hostPath" : "local";
    const source = volume.spec?.[field];
    const relativePath = handle ?? this.#belowSavedVolumes(source?.path ?? "");
    if (relativePath === undefined) this.externalVolumes.add(volume.metadata?.name ?? "");
    if (relativePath === undefined || (machine !== "" && machine !== this.#target.joined?.node)) return null;
    const isDirectory = ["", "Directory", "DirectoryOrCreate"].includes(volume.spec?.hostPath?.type ?? "");
    if (handle === undefined && isDirectory) this.ownVolumes.add(relativePath);
    const path = `${this.#target.directory}/${clusterPaths.volumes}/${relativePath}`;
    return { ...volume, spec: { ...volume.spec, [field]: { ...source, path } } };
  }

  #belowSavedVolumes(path: string): string | undefined {
    const { savedDirectory } = this.#target;
    return savedDirectory === null ? provisionedPath.exec(normalize(path))?.[1] : belowVolumes(savedDirectory, path);
  }
}

/** Updates the joined Node's address annotation, which other machines use to route to its pods. */
function readdressed(node: Node, joined: JoinedNode | null): Node | null {
  if (joined === null || node.metadata?.name !== joined.node) return null;
  const annotations = { ...node.metadata.annotations, [machineAddressAnnotation]: joined.address };
  return { ...node, metadata: { ...node.metadata, annotations } };
}
