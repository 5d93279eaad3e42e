import { utf8 } from "../../base/bytes.ts";
import { parseImage } from "../../base/image_name.ts";
import type { ImageRecord } from "./catalog.ts";
import type { ContentStore } from "./content.ts";
import { type Digest, hexOf } from "./digest.ts";
import { mediaTypes, parseManifest } from "./documents.ts";
import { encodeEntry, endOfArchive, entryWithDefaults } from "./tar/writer.ts";
import { paddingOf } from "./tar/types.ts";
import { ImageError } from "./types.ts";

export interface ImageToSave {
  readonly record: ImageRecord;
  readonly names: readonly string[];
}

const blobName = (digest: Digest) => `blobs/sha256/${hexOf(digest)}`;

/** Yields a tar archive that is an OCI layout and also has Docker's manifest.json, so any tool can load it. */
export async function* streamImageArchive(
  images: readonly ImageToSave[],
  content: ContentStore,
): AsyncGenerator<Uint8Array> {
  const blobs = new Set<Digest>();
  const manifests: unknown[] = [];
  for (const { record, names } of images) {
    const size = await sizeOf(content, record.manifest);
    const bytes = await content.readDocument(record.manifest);
    const { mediaType = mediaTypes.ociManifest } = JSON.parse(new TextDecoder().decode(bytes)) as {
      mediaType?: string;
    };
    const manifest = parseManifest(bytes, record.id);
    if (manifest.kind === "image") { for (const { digest } of manifest.layers) blobs.add(digest); }
    blobs.add(record.manifest).add(record.id);
    const descriptor = { mediaType, digest: record.manifest, size };
    if (names.length === 0) manifests.push(descriptor);
    for (const name of names) manifests.push({ ...descriptor, annotations: annotationsOf(name) });
  }
  const docker = images.map(({ record, names }) => ({
    Config: blobName(record.id),
    RepoTags: names.map(dockerName),
    Layers: record.layers.map(({ blob }) => blobName(blob)),
  }));
  yield* document("oci-layout", { imageLayoutVersion: "1.0.0" });
  yield* document("index.json", { schemaVersion: 2, mediaType: mediaTypes.ociIndex, manifests });
  yield* document("manifest.json", docker);
  for (const path of ["blobs/", "blobs/sha256/"]) yield encodeEntry(entryWithDefaults({ path, kind: "directory" }));
  for (const digest of blobs) {
    const sizeBytes = await sizeOf(content, digest);
    yield encodeEntry(entryWithDefaults({ path: blobName(digest), kind: "file", sizeBytes }));
    yield* content.readVerified(digest);
    yield new Uint8Array(paddingOf(sizeBytes));
  }
  yield endOfArchive;
}

async function sizeOf(content: ContentStore, digest: Digest): Promise<number> {
  const size = await content.blobSize(digest);
  if (size === null) {
    throw new ImageError("damaged", `a blob of the image is missing: ${digest}; pull or load it again`);
  }
  return size;
}

function* document(path: string, value: unknown): Generator<Uint8Array> {
  const bytes = utf8(JSON.stringify(value));
  yield encodeEntry(entryWithDefaults({ path, kind: "file", sizeBytes: bytes.length }));
  yield bytes;
  yield new Uint8Array(paddingOf(bytes.length));
}

/** Returns the name annotations: containerd and Docker read the full name, and other tools select by the tag. */
function annotationsOf(name: string): Record<string, string> {
  return {
    "io.containerd.image.name": name,
    "org.opencontainers.image.ref.name": parseImage(name)?.tag ?? "",
  };
}

/** Strips the default registry from a name, as Docker does. */
function dockerName(name: string): string {
  return name.replace(/^docker\.io\/(library\/)?/, "");
}
