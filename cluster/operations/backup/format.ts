import { asRecord, text } from "../../../api/json_value.ts";
import { clusterPaths } from "../../directory/mod.ts";

/**
 * A backup is a tar archive (docs/store-format.md). Its entries are, in this order: the manifest, the spec, the store's
 * snapshot, files of the cluster's directory under their own paths, perhaps the images, and a digest of all before it.
 */
export const formatVersion = 1;

export const entryNames = {
  manifest: "sauropod-backup.json",
  spec: clusterPaths.spec,
  store: "store.snap",
  images: "images.tar",
  digest: "sha256",
} as const;

/** The size limit of the manifest and the spec, which are read into memory. */
export const maxDocumentBytes = 4 * 1024 * 1024;
/** Leaves room for the cluster's directory within the kernel's 4,096-byte path limit. */
export const maxPathBytes = 3_000;

export interface Manifest {
  readonly format: number;
  /** An RFC 3339 timestamp. */
  readonly savedAt: string;
  /** The cluster's original directory, which is the prefix of its PersistentVolumes' paths. */
  readonly directory: string;
  /** The images that workloads reference and that were present on the machine. */
  readonly images: readonly { readonly name: string; readonly id: string }[];
  readonly withImages: boolean;
}

export function isManifest(value: unknown): value is Manifest {
  const { format, savedAt, directory, images, withImages } = asRecord(value);
  return format === formatVersion && text(savedAt) !== "" && text(directory) !== "" &&
    typeof withImages === "boolean" && Array.isArray(images) &&
    images.every((each) => text(asRecord(each).name) !== "" && text(asRecord(each).id) !== "");
}

/** Pods write these paths: volumes and isolated nodes' roots. They may hold links and special files. */
const podFiles = /^(volumes\/[^./][^/]*|data\/kubelet-[^/]+\/root)\/./s;
/** The trees that the cluster's own processes open. They may not contain symlinks or special files. */
const ownTrees = /^(pki|config|volumes|data\/registry[^/]*|data\/kubelet-[^/]+\/(manifests|seccomp|root))(\/|$)/;
const ownEntries = /^(configuration\.json|data|data\/kubelet-[^/]+)$/;
const drafts = /^volumes\/\.drafts(\/|$)/;

/** Returns whether pods or the cluster own a path in the cluster's directory, or null if backups exclude it. */
export function pathOwner(path: string): "pods" | "cluster" | null {
  if (podFiles.test(path)) return "pods";
  return ownEntries.test(path) || (ownTrees.test(path) && !drafts.test(path)) ? "cluster" : null;
}
