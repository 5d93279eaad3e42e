import { concatBytes, fromLatin1, fromUtf8, utf8 } from "../../base/bytes.ts";
import { fullName, parseImage } from "../../base/image_name.ts";
import { asStrings, isRecord, text } from "../../base/json.ts";
import type { Archives } from "../../platform/archives.ts";
import type { Disk } from "../../platform/mod.ts";
import type { BlobWriter, ContentStore } from "./content.ts";
import type { Digest } from "./digest.ts";
import { type Descriptor, mediaTypes, parseConfig, parseJsonRecord, parseManifest } from "./documents.ts";
import { chooseManifest, matchesPlatform } from "./host_platform.ts";
import { maxDocumentBytes } from "./limits.ts";
import { type ImageStorage, registerImage } from "./storage.ts";
import { TarReader } from "./tar/reader.ts";
import { type TarEntry, TarError } from "./tar/types.ts";
import { ImageError, type StoredImage } from "./types.ts";
import { decompressed, readChunks } from "./unpack.ts";

/** An archive's files by name: its index documents in memory, and everything else stored as blobs. */
interface Archive {
  readonly documents: ReadonlyMap<string, Uint8Array>;
  readonly blobs: ReadonlyMap<string, { readonly digest: Digest; readonly sizeBytes: number }>;
}

const documentNames = new Set(["index.json", "manifest.json", "oci-layout", "repositories"]);

export type LoadSource = ReadableStream<Uint8Array> | { readonly directory: string };

/** Loads the archives that `docker save`, `skopeo copy`, `buildah push` and this store write. @throws {ImageError} */
export async function loadImages(
  storage: ImageStorage,
  { disk, archives }: { readonly disk: Disk; readonly archives: Archives },
  source: LoadSource,
  name?: string,
): Promise<StoredImage[]> {
  const archive = source instanceof ReadableStream
    ? await readStream(storage.content, archives, source)
    : await readDirectory(storage.content, disk, source.directory);
  const only = name === undefined ? undefined : [name];
  if (archive.documents.has("index.json")) return await loadLayout(storage, archive, only);
  if (archive.documents.has("manifest.json")) return await loadDockerArchive(storage, archive, only);
  throw new ImageError(
    "invalid",
    "this is no container image: neither an archive of docker save (manifest.json) nor an OCI layout (index.json)",
  );
}

async function readStream(
  content: ContentStore,
  archives: Archives,
  source: ReadableStream<Uint8Array>,
): Promise<Archive> {
  const spool = new Spool(content);
  try {
    const reader = new TarReader(spool);
    for await (const piece of decompressed(archives, source)) {
      reader.write(piece);
      await spool.settle(); // The chunk is only valid until the next one is read.
    }
    reader.finish();
  } catch (error) {
    await spool.abandon();
    if (error instanceof TarError) {
      throw new ImageError("invalid", `this is no container image: ${error.message}`, { cause: error });
    }
    throw error;
  }
  return spool;
}

/** Queues an archive's files for writing, because the tar reader is synchronous and the disk is not. */
class Spool implements Archive {
  readonly documents = new Map<string, Uint8Array>();
  readonly blobs = new Map<string, { digest: Digest; sizeBytes: number }>();
  readonly #content: ContentStore;
  #steps: (() => Promise<void>)[] = [];
  #name = "";
  #parts: Uint8Array[] | null = null;
  #blob: BlobWriter | null = null;

  constructor(content: ContentStore) {
    this.#content = content;
  }

  entry(entry: TarEntry): void {
    const name = entry.path.replace(/^(\.?\/)+/, "");
    this.#steps.push(async () => {
      this.#name = name;
      this.#parts = null;
      if (entry.kind === "link" || entry.kind === "name") return this.#linkTo(name, entry);
      if (entry.kind !== "file") return;
      if (!documentNames.has(name)) this.#blob = await this.#content.newBlob();
      else if (entry.sizeBytes <= maxDocumentBytes) this.#parts = [];
      else throw new TarError(`${name} is ${entry.sizeBytes} bytes long`);
    });
  }

  data(_offset: number, bytes: Uint8Array): void {
    this.#steps.push(async () => {
      await this.#blob?.write(bytes);
      this.#parts?.push(bytes.slice());
    });
  }

  end(): void {
    this.#steps.push(async () => {
      if (this.#parts !== null) this.documents.set(this.#name, concatBytes(this.#parts));
      if (this.#blob === null) return;
      const { digest, sizeBytes } = await this.#blob.finish();
      this.#blob = null;
      const named = /^blobs\/sha256\/([0-9a-f]{64})$/.exec(this.#name)?.[1];
      if (named !== undefined && digest !== `sha256:${named}`) {
        throw new ImageError("damaged", `the archive is damaged: ${this.#name} has the digest ${digest}`);
      }
      this.blobs.set(this.#name, { digest, sizeBytes });
    });
  }

  async settle(): Promise<void> {
    const steps = this.#steps;
    this.#steps = [];
    for (const step of steps) await step();
  }

  async abandon(): Promise<void> {
    await this.#blob?.abandon();
  }

  /** Resolves a link entry. Old versions of `docker save` store a repeated layer as a link to its first copy. */
  #linkTo(name: string, entry: TarEntry): void {
    const path = entry.kind === "link" ? new URL(entry.link, `file:///${name}`).pathname.slice(1) : entry.link;
    const target = this.blobs.get(path);
    if (target !== undefined) this.blobs.set(name, target);
  }
}

async function readDirectory(content: ContentStore, disk: Disk, directory: string): Promise<Archive> {
  const documents = new Map<string, Uint8Array>();
  const blobs = new Map<string, { digest: Digest; sizeBytes: number }>();
  for (const name of documentNames) {
    if (await disk.stat(`${directory}/${name}`) !== null) {
      documents.set(name, await disk.readFile(`${directory}/${name}`));
    }
  }
  const parts = await disk.stat(`${directory}/blobs/sha256`) === null
    ? []
    : await disk.list(`${directory}/blobs/sha256`);
  for (const name of parts) {
    if (await content.blobSize(`sha256:${name}`) !== null) continue;
    const blob = await content.newBlob();
    try {
      for await (const piece of readChunks(disk, `${directory}/blobs/sha256/${name}`)) await blob.write(piece);
    } catch (error) {
      await blob.abandon();
      throw error;
    }
    const found = await blob.finish();
    if (found.digest !== `sha256:${name}`) {
      throw new ImageError("damaged", `the layout is damaged: blobs/sha256/${name} has the digest ${found.digest}`);
    }
    blobs.set(`blobs/sha256/${name}`, found);
  }
  return { documents, blobs };
}

/** Maps configuration digests to the `RepoTags` of manifest.json, which Docker writes alongside index.json. */
function tagsByConfig({ documents, blobs }: Archive): Map<Digest, string[]> {
  const tags = new Map<Digest, string[]>();
  for (const { config, names } of dockerEntries(documents.get("manifest.json"))) {
    const digest = blobs.get(config)?.digest;
    if (digest !== undefined) tags.set(digest, names);
  }
  return tags;
}

async function loadLayout(storage: ImageStorage, archive: Archive, only?: string[]): Promise<StoredImage[]> {
  const index = parseManifest(archive.documents.get("index.json") ?? new Uint8Array(0), "index.json");
  if (index.kind !== "index" || index.manifests.length === 0) {
    throw new ImageError("invalid", "the OCI layout holds no image: its index.json names none");
  }
  const tags = tagsByConfig(archive);
  const hostManifests = index.manifests.filter(({ platform }) =>
    platform === null || matchesPlatform(platform, storage.machine)
  );
  const chosen = hostManifests.length === 0
    ? [chooseManifest(index.manifests, storage.machine, "the archive")]
    : hostManifests;
  const loaded: StoredImage[] = [];
  for (const descriptor of chosen) {
    const manifest = await imageManifest(storage, descriptor);
    const { config } = manifest;
    const names = only ?? namesOf(descriptor) ?? tags.get(config) ?? [];
    loaded.push(
      await registerImage(storage, { manifest: manifest.digest, names, what: names[0] ?? "the archive's image" }),
    );
  }
  return loaded;
}

/** Resolves a descriptor to an image manifest. In an index, only the host's platform needs to be present. */
async function imageManifest(
  storage: ImageStorage,
  { digest }: Descriptor,
): Promise<{ digest: Digest; config: Digest }> {
  const what = "the archive's image";
  const parsed = parseManifest(await storage.content.readDocument(digest), `the manifest of ${what}`);
  if (parsed.kind === "image") return { digest, config: parsed.config.digest };
  const chosen = chooseManifest(parsed.manifests, storage.machine, what);
  const inner = parseManifest(await storage.content.readDocument(chosen.digest), `the manifest of ${what}`);
  if (inner.kind === "index") throw new ImageError("invalid", `${what} is a nested image index`);
  return { digest: chosen.digest, config: inner.config.digest };
}

/** Docker and containerd annotate a full name. Other tools may store only a tag, which is ignored. */
function namesOf({ annotations }: Descriptor): string[] | null {
  const fullImageName = annotations["io.containerd.image.name"];
  const reference = annotations["org.opencontainers.image.ref.name"] ?? "";
  const name = parseImage(fullImageName ?? (/[:/@]/.test(reference) ? reference : ""));
  return name === null ? null : [fullName(name)];
}

function dockerEntries(document: Uint8Array | undefined): { config: string; layers: string[]; names: string[] }[] {
  if (document === undefined) return [];
  // manifest.json is an array, but parseJsonRecord expects an object.
  const { list } = parseJsonRecord(utf8(`{"list":${fromUtf8(document)}}`), "manifest.json");
  return (Array.isArray(list) ? list : []).filter(isRecord).map((entry) => ({
    config: text(entry.Config),
    layers: asStrings(entry.Layers),
    names: asStrings(entry.RepoTags).map(parseImage).filter((name) => name !== null).map(fullName),
  }));
}

/** Loads an archive from Docker before version 25. It has no OCI manifest, so one is generated. */
async function loadDockerArchive(
  storage: ImageStorage,
  { documents, blobs }: Archive,
  only?: string[],
): Promise<StoredImage[]> {
  const loaded: StoredImage[] = [];
  for (const { config, layers, names } of dockerEntries(documents.get("manifest.json"))) {
    const partOf = (path: string) => {
      const blob = blobs.get(path);
      if (blob === undefined) {
        throw new ImageError("invalid", `the archive is not whole: it has no ${fromUtf8(fromLatin1(path))}`);
      }
      return { digest: blob.digest, size: blob.sizeBytes };
    };
    const configPart = partOf(config);
    parseConfig(await storage.content.readDocument(configPart.digest), config);
    const manifest = {
      schemaVersion: 2,
      mediaType: mediaTypes.ociManifest,
      config: { mediaType: mediaTypes.ociConfig, ...configPart },
      layers: layers.map((path) => ({ mediaType: mediaTypes.ociLayer, ...partOf(path) })),
    };
    const digest = await storage.content.putDocument(utf8(JSON.stringify(manifest)));
    loaded.push(await registerImage(storage, { manifest: digest, names: only ?? names, what: names[0] ?? config }));
  }
  if (loaded.length === 0) throw new ImageError("invalid", "the archive holds no image: its manifest.json names none");
  return loaded;
}
