/** This module reads stored objects for a backup, and rewrites them for a restore. They are JSON unless encrypted. */
import { normalize } from "node:path";
import { encodeJson, parseJsonBytes } from "../../../api/codec/json.ts";
import type { Node, PersistentVolume, Pod } from "../../../api/gen/types.ts";
import { asRecord, getPath, items, text } from "../../../api/json_value.ts";
import { diskLabel, localVolumeHandle, machineAddressAnnotation } from "../../../api/volume_binding.ts";
import { fromUtf8 } from "../../../base/bytes.ts";
import type { Disk } from "../../../platform/mod.ts";
import { readBackup } from "../../../store/mod.ts";
import type { KeyValue } from "../../../store/types.ts";
import { clusterPaths } from "../../directory/mod.ts";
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

function resourceOf({ key }: KeyValue): string {
  return fromUtf8(key).split("/")[2] ?? "";
}

/** Parses a stored object. Returns null if it is encrypted. */
function objectOf({ value }: KeyValue): unknown {
  return value[0] === "{".charCodeAt(0) ? parseJsonBytes(value).value : null;
}

export async function imageNames(disk: Disk, snapshot: string): Promise<string[]> {
  const names = new Set<string>();
  await readBackup(disk, snapshot, (block) => {
    for (const kv of block.kind === "pairs" ? block.pairs : []) {
      if (!Object.hasOwn(podSpecPaths, resourceOf(kv))) continue;
      const spec = asRecord(getPath(objectOf(kv), ...podSpecPaths[resourceOf(kv)] ?? []));
      for (const each of [...items(spec.initContainers), ...items(spec.containers)]) {
        names.add(text(getPath(each, "image")));
      }
      for (const each of items(spec.volumes)) names.add(text(getPath(each, "image", "reference")));
    }
  });
  names.delete("");
  return [...names].sort();
}

/** Returns the handles of the bound local volumes on one machine; "" is the cluster's first machine. */
export async function boundLocalVolumes(disk: Disk, snapshot: string, machine: string): Promise<string[]> {
  const handles: string[] = [];
  await readBackup(disk, snapshot, (block) => {
    for (const kv of block.kind === "pairs" ? block.pairs : []) {
      // The cast is safe, because the apiserver validated the object.
      const volume = resourceOf(kv) === "persistentvolumes" ? objectOf(kv) as PersistentVolume | null : null;
      if (volume?.status?.phase !== "Bound" || (volume.metadata?.annotations?.[diskLabel] ?? "") !== machine) continue;
      const handle = localVolumeHandle(volume);
      if (handle !== undefined) handles.push(handle);
    }
  });
  return handles;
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
  readonly #kubeletMinors = new Set<number>();
  readonly #target: RewriteTarget;

  constructor(target: RewriteTarget) {
    this.#target = target;
  }

  rewrite(kv: KeyValue): Uint8Array {
    const [resource, { joined }] = [resourceOf(kv), this.#target];
    // The casts are safe, because the apiserver validated the objects.
    if (resource === "pods") return this.#markNotReady(objectOf(kv) as Pod | null) ?? kv.value;
    if (resource === "persistentvolumes") return this.#relocate(objectOf(kv) as PersistentVolume | null) ?? kv.value;
    if (!["minions", "nodes"].includes(resource)) return kv.value;
    this.#kubeletMinors.add(minorOf(text(getPath(objectOf(kv), "status", "nodeInfo", "kubeletVersion"))));
    return joined === null ? kv.value : readdressed(kv, joined);
  }

  /** The version of the newest saved Node, which is the only record of a snapshot's version. */
  get savedVersion(): KubernetesVersion | undefined {
    return kubernetesVersions.findLast((version) => this.#kubeletMinors.has(minorOf(version)));
  }

  /** Marks a local pod as not Ready, so that `kubectl wait` and Services do not trust its stale status. */
  #markNotReady(pod: Pod | null): Uint8Array | null {
    if (pod === null || !isReady(pod) || !this.#target.isLocalNode(pod.spec?.nodeName ?? "")) return null;
    if (pod.metadata?.deletionTimestamp === undefined) this.readyPods.add(pod.metadata?.uid ?? "");
    const conditions = pod.status?.conditions?.map((each) =>
      ["Ready", "ContainersReady"].includes(each.type) ? { ...each, status: "False" } : each
    );
    const containerStatuses = pod.status?.containerStatuses?.map((each) => ({ ...each, ready: false }));
    return encodeJson({ ...pod, status: { ...pod.status, conditions, containerStatuses } });
  }

  /**
   * Rewrites a PersistentVolume's path to the new cluster directory. The path is informational for provisioned volumes,
   * which are found by handle, but user-defined volumes under `volumes/` are mounted by it.
   */
  #relocate(volume: PersistentVolume | null): Uint8Array | null {
    if (volume === null) return null;
    const handle = localVolumeHandle(volume);
    const machine = volume.metadata?.annotations?.[diskLabel] ?? "";
    if (handle !== undefined) this.localVolumes.set(handle, machine);
    const field = volume.spec?.local === undefined ? "hostPath" : "local";
    const source = volume.spec?.[field];
    const relativePath = handle ?? this.#belowSavedVolumes(source?.path ?? "");
    if (relativePath === undefined) this.externalVolumes.add(volume.metadata?.name ?? "");
    if (relativePath === undefined || (machine !== "" && machine !== this.#target.joined?.node)) return null;
    const path = `${this.#target.directory}/${clusterPaths.volumes}/${relativePath}`;
    return encodeJson({ ...volume, spec: { ...volume.spec, [field]: { ...source, path } } });
  }

  #belowSavedVolumes(path: string): string | undefined {
    const { savedDirectory } = this.#target;
    if (savedDirectory === null) return provisionedPath.exec(normalize(path))?.[1];
    const prefix = normalize(`${savedDirectory}/${clusterPaths.volumes}/`);
    return normalize(path).startsWith(prefix) ? normalize(path).slice(prefix.length) : undefined;
  }
}

/** Updates the Node's address annotation, which other machines use to route to its pods. */
function readdressed(kv: KeyValue, { node: name, address }: JoinedNode): Uint8Array {
  const node = objectOf(kv) as Node | null; // The apiserver validated it.
  if (node?.metadata?.name !== name) return kv.value;
  const annotations = { ...node.metadata.annotations, [machineAddressAnnotation]: address };
  return encodeJson({ ...node, metadata: { ...node.metadata, annotations } });
}
