/** What a backup reads from the stored objects, and what a restore changes in them. They are JSON unless encrypted. */
import { encodeJson, parseJsonBytes } from "../../api/codec/json.ts";
import type { Node, PersistentVolume, Pod } from "../../api/gen/types.ts";
import { dig, items, record, text } from "../../api/json_value.ts";
import { machineAnnotation } from "../../api/volume_binding.ts";
import { fromUtf8 } from "../../base/bytes.ts";
import type { Disk } from "../../platform/mod.ts";
import { readBackup } from "../../store/mod.ts";
import type { KeyValue } from "../../store/types.ts";
import { failedError } from "../errors.ts";
import { layout } from "../home.ts";
import { isReady } from "../model/ready.ts";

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

/** Null: it is encrypted. */
function objectOf({ value }: KeyValue): unknown {
  return value[0] === "{".charCodeAt(0) ? parseJsonBytes(value).value : null;
}

/** The images that pods and workloads name, sorted. */
export async function imageNames(disk: Disk, snapshot: string): Promise<string[]> {
  const names = new Set<string>();
  await readBackup(disk, snapshot, (block) => {
    for (const kv of block.kind === "pairs" ? block.pairs : []) {
      if (!Object.hasOwn(podSpecPaths, resourceOf(kv))) continue;
      const spec = record(dig(objectOf(kv), ...podSpecPaths[resourceOf(kv)] ?? []));
      for (const each of [...items(spec.initContainers), ...items(spec.containers)]) {
        names.add(text(dig(each, "image")));
      }
      for (const each of items(spec.volumes)) names.add(text(dig(each, "image", "reference")));
    }
  });
  names.delete("");
  return [...names].sort();
}

interface JoinedNode {
  readonly node: string;
  readonly address: string;
}

export class ObjectRewriter {
  /** The UIDs of the pods that were Ready when the backup was taken. */
  readonly readyPods = new Set<string>();
  readonly #from: string;
  readonly #to: string;
  readonly #localNodes: (node: string) => boolean;
  readonly #joined: JoinedNode | null;

  /**
   * @param directories of the cluster
   * @param localNodes whether a node's kubelet starts with the restored cluster
   * @param joined where the backup is of a machine that had joined, and other machines can reach this one
   */
  constructor(
    directories: { readonly from: string; readonly to: string },
    localNodes: (node: string) => boolean,
    joined: JoinedNode | null = null,
  ) {
    this.#joined = joined;
    this.#from = `${directories.from}/${layout.volumes}/`;
    this.#to = `${directories.to}/${layout.volumes}/`;
    this.#localNodes = localNodes;
  }

  /** @throws CliError */
  rewrite(kv: KeyValue): Uint8Array {
    const resource = resourceOf(kv);
    // The apiserver has validated what it stored.
    if (resource === "pods") return this.#notReady(objectOf(kv) as Pod | null) ?? kv.value;
    if (this.#joined !== null && ["minions", "nodes"].includes(resource)) return readdressed(kv, this.#joined);
    if (resource !== "persistentvolumes" || this.#from === this.#to) return kv.value;
    return this.#moved(objectOf(kv) as PersistentVolume | null) ?? kv.value;
  }

  /** No container runs yet: `kubectl wait` and Services must not take the old status for a new one. */
  #notReady(pod: Pod | null): Uint8Array | null {
    if (pod === null || !isReady(pod) || !this.#localNodes(pod.spec?.nodeName ?? "")) return null;
    if (pod.metadata?.deletionTimestamp === undefined) this.readyPods.add(pod.metadata?.uid ?? "");
    const conditions = pod.status?.conditions?.map((each) =>
      ["Ready", "ContainersReady"].includes(each.type) ? { ...each, status: "False" } : each
    );
    const containerStatuses = pod.status?.containerStatuses?.map((each) => ({ ...each, ready: false }));
    return encodeJson({ ...pod, status: { ...pod.status, conditions, containerStatuses } });
  }

  #moved(volume: PersistentVolume | null): Uint8Array | null {
    if (volume === null) {
      throw failedError(`The backup's PersistentVolumes are encrypted, so they cannot be moved out of ${this.#from}`, {
        hint: "restore it with the SAUROPOD_HOME and the name that it was saved with",
      });
    }
    const hostPath = volume.spec?.hostPath;
    if (hostPath?.path.startsWith(this.#from) !== true) return null;
    const path = this.#to + hostPath.path.slice(this.#from.length);
    return encodeJson({ ...volume, spec: { ...volume.spec, hostPath: { ...hostPath, path } } });
  }
}

/** Other machines route the node's pods to the address in its annotation. */
function readdressed(kv: KeyValue, { node: name, address }: JoinedNode): Uint8Array {
  const node = objectOf(kv) as Node | null; // validated by the apiserver
  if (node?.metadata?.name !== name) return kv.value;
  const annotations = { ...node.metadata.annotations, [machineAnnotation]: address };
  return encodeJson({ ...node, metadata: { ...node.metadata, annotations } });
}
