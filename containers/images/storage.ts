import { mapLimit } from "../../platform/async/mod.ts";
import type { Clock } from "../../platform/mod.ts";
import type { Catalog, CatalogFile, ImageRecord } from "./catalog.ts";
import type { ContentStore } from "./content.ts";
import { type Digest, hexOf } from "./digest.ts";
import { type ConfigDocument, type Manifest, parseConfig, parseManifest } from "./documents.ts";
import type { ImageLeases } from "./holds.ts";
import { type HostPlatform, requirePlatformMatch } from "./host_platform.ts";
import { maxLayers, maxUnpackers } from "./limits.ts";
import { ImageError, type StoredImage } from "./types.ts";

/** The parts of the image store that load, pull, save and garbage collection share. */
export interface ImageStorage {
  readonly content: ContentStore;
  readonly catalog: CatalogFile;
  readonly holds: ImageLeases;
  readonly clock: Clock;
  readonly machine: HostPlatform;
}

export function storedImage(content: ContentStore, record: ImageRecord): StoredImage {
  const { id, names, sizeBytes, config, layers, createdAtMs, lastUsedAtMs } = record;
  const all = layers.map(({ diffId }) => content.layerPath(diffId));
  // Overlayfs rejects duplicate directories, which empty layers often produce. Only the uppermost is needed.
  const directories = all.filter((directory, index) => all.lastIndexOf(directory) === index);
  const isLocal = localNamesOf(record).length > 0;
  return { id, names, isLocal, sizeBytes, config, layers: directories, createdAtMs, lastUsedAtMs };
}

/** Returns the names of an image that were given on this machine, and not by a pull. */
export function localNamesOf({ names, localNames }: ImageRecord): string[] {
  if (localNames !== undefined) return localNames.filter((name) => names.includes(name));
  // A pull adds a digest reference in the tag's repository, which tells the names of an older record apart.
  const repositoryOf = (name: string) => name.replace(/(:[^/@]*)?(@.*)?$/, "");
  const pulledFrom = names.filter((name) => name.includes("@")).map(repositoryOf);
  return names.filter((name) => !pulledFrom.includes(repositoryOf(name)));
}

export function findRecord({ images }: Catalog, fullName: string | null, asked: string): ImageRecord | null {
  const digits = asked.startsWith("sha256:") ? hexOf(asked) : asked;
  const named = images.find((image) => fullName !== null && image.names.includes(fullName));
  if (named !== undefined || !/^[0-9a-f]{4,64}$/.test(digits)) return named ?? null;
  const candidates = images.filter(({ id }) => hexOf(id).startsWith(digits));
  if (candidates.length > 1) {
    throw new ImageError(
      "invalidName",
      `${asked} may be any of ${candidates.length} images: give more digits of the ID`,
    );
  }
  return candidates[0] ?? null;
}

export async function readImage(
  content: ContentStore,
  manifest: Digest,
  what: string,
): Promise<Manifest & { readonly kind: "image"; readonly document: ConfigDocument }> {
  const parsed = parseManifest(await content.readDocument(manifest), `the manifest of ${what}`);
  if (parsed.kind === "index") throw new ImageError("invalid", `${what} is a nested image index`);
  const config = await content.readDocument(parsed.config.digest);
  return { ...parsed, document: parseConfig(config, `the configuration of ${what}`) };
}

/** Unpacks an image whose blobs are stored, and moves the tags to it. @throws {ImageError} */
export async function registerImage(
  { content, catalog, clock, machine }: ImageStorage,
  { manifest, names, isPulled = false, what, signal }: {
    readonly manifest: Digest;
    readonly names: readonly string[];
    readonly isPulled?: boolean;
    readonly what: string;
    readonly signal?: AbortSignal | undefined;
  },
): Promise<StoredImage> {
  const { config, layers, document } = await readImage(content, manifest, what);
  requirePlatformMatch(document.platform, machine, what);
  const { diffIds } = document;
  if (diffIds.length !== layers.length || layers.length > maxLayers) {
    const why = layers.length > maxLayers
      ? `more than the ${maxLayers} that can be mounted`
      : `its configuration ${diffIds.length}`;
    throw new ImageError("invalid", `${what} has ${layers.length} layers, ${why}`);
  }
  const unpackers = content.newUnpackers();
  const unpacked = await mapLimit(
    layers,
    maxUnpackers,
    ({ digest }, index) => content.unpack(digest, diffIds[index] ?? "", unpackers, signal),
  ).finally(() => unpackers.close());
  for (const [index, layer] of unpacked.entries()) {
    if (layer.implied.length > 0) await content.settle(layer, diffIds.slice(0, index).reverse());
  }
  const now = clock.now();
  const sizeBytes = layers.reduce((sum, { size }) => sum + size, config.size);
  let stored: ImageRecord | null = null;
  await catalog.update(({ images, holds }) => {
    const before = images.find(({ id }) => id === config.digest);
    const image: ImageRecord = {
      id: config.digest,
      manifest,
      names: [...new Set([...before?.names ?? [], ...names])].sort(),
      localNames: [...new Set([...before === undefined ? [] : localNamesOf(before), ...isPulled ? [] : names])],
      layers: layers.map(({ digest, size }, index) => ({
        diffId: diffIds[index] ?? "",
        sizeBytes: unpacked[index]?.sizeBytes ?? 0,
        blob: digest,
        blobBytes: size,
      })),
      config: document.config,
      sizeBytes,
      createdAtMs: before?.createdAtMs ?? now,
      lastUsedAtMs: now,
    };
    stored = image;
    const others = images.filter((each) => each !== before)
      .map((each) => ({ ...each, names: each.names.filter((name) => !names.includes(name)) }));
    return { images: [...others, image], holds };
  });
  if (stored === null) throw new ImageError("failed", `${what} was not saved`);
  return storedImage(content, stored);
}
