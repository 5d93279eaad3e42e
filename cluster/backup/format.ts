import { record, text } from "../../api/json_value.ts";
import { layout } from "../home.ts";

/**
 * A backup is a tar archive (docs/store-format.md). Its entries are, in this order: the manifest, the spec, the store's
 * snapshot, files of the cluster's directory under their own paths, perhaps the images, and a digest of all before it.
 */
export const formatVersion = 1;

export const entryNames = {
  manifest: "sauropod-backup.json",
  spec: layout.spec,
  store: "store.snap",
  images: "images.tar",
  digest: "sha256",
} as const;

/** Of the manifest and the spec, which are read into memory. */
export const maxDocumentBytes = 4 * 1024 * 1024;
/** The kernel takes paths of 4,096 bytes, the cluster's directory included. */
export const maxPathBytes = 3_000;

export interface Manifest {
  readonly format: number;
  /** RFC 3339 */
  readonly savedAt: string;
  /** The cluster's directory, which the paths of its PersistentVolumes begin with. */
  readonly directory: string;
  /** Those that workloads name, and that the machine had. */
  readonly images: readonly { readonly name: string; readonly id: string }[];
  readonly withImages: boolean;
}

export function isManifest(value: unknown): value is Manifest {
  const { format, savedAt, directory, images, withImages } = record(value);
  return format === formatVersion && text(savedAt) !== "" && text(directory) !== "" &&
    typeof withImages === "boolean" && Array.isArray(images) &&
    images.every((each) => text(record(each).name) !== "" && text(record(each).id) !== "");
}

/** What pods write: the content of volumes and of isolated nodes' roots. It may hold links and special files. */
const podFiles = /^(volumes\/[^./][^/]*|data\/kubelet-[^/]+\/root)\/./s;
/** What the cluster's own processes open, which must not lead elsewhere: regular files and directories only. */
const ownTrees = /^(pki|config|volumes|data\/registry[^/]*|data\/kubelet-[^/]+\/(manifests|seccomp|root))(\/|$)/;
const ownEntries = /^(configuration\.json|data|data\/kubelet-[^/]+)$/;
/** Copies of volumes that were under way. */
const drafts = /^volumes\/\.drafts(\/|$)/;

/** Whose a path of the cluster's directory is. Null: it is no part of a backup. */
export function ownerOf(path: string): "pods" | "cluster" | null {
  if (podFiles.test(path)) return "pods";
  return ownEntries.test(path) || (ownTrees.test(path) && !drafts.test(path)) ? "cluster" : null;
}
