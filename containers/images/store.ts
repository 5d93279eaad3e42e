import { fromUtf8 } from "../../base/bytes.ts";
import { fullName, parseImage } from "../../base/image_name.ts";
import type { Archives } from "../../platform/archives.ts";
import type { Platform } from "../../platform/mod.ts";
import { type Catalog, CatalogFile, type ImageRecord } from "./catalog.ts";
import { deleteUnusedContent, garbageCollectImages } from "./collect.ts";
import { ContentStore, defaultLayersDirectory } from "./content.ts";
import { ImageLeases } from "./holds.ts";
import type { HostPlatform } from "./host_platform.ts";
import { lastUsedResolutionMs } from "./limits.ts";
import { loadImages, type LoadSource } from "./load.ts";
import { Locks } from "./locks.ts";
import { createImageMaker, type ImageMaker } from "./maker.ts";
import { pullImage } from "./pull.ts";
import { pushImage } from "./push.ts";
import type { RegistrySettings } from "./remote/open.ts";
import { type ImageToSave, streamImageArchive } from "./save.ts";
import { findRecord, type ImageStorage, localNamesOf, readImage, registerImage, storedImage } from "./storage.ts";
import { type HistoryStep, ImageError, type ImageStore, type StoredImage } from "./types.ts";
import type { UnpackerProgram } from "./unpacker.ts";

export interface ImageStoreDeps
  extends Pick<Platform, "disk" | "processes" | "network" | "clock" | "timers" | "random"> {
  readonly archives: Archives;
}

export interface ImageStoreOptions {
  /** The store's directory, which all processes of one user share. */
  readonly directory: string;
  readonly machine: HostPlatform;
  readonly unpacker: UnpackerProgram;
  readonly registries: RegistrySettings;
  /**
   * An alternative directory for unpacked layers, for a process that can map more UIDs than the user's other processes.
   * Images from the default directory are unpacked again into this one on first use.
   */
  readonly layers?: string;
}

export async function createImageStore(
  parts: ImageStoreDeps,
  options: ImageStoreOptions,
): Promise<ImageStore & ImageMaker> {
  const { disk, clock, timers } = parts;
  const { directory, machine, unpacker, registries } = options;
  await disk.mkdir(`${directory}/locks`);
  const locks = new Locks(disk, timers, `${directory}/locks`);
  const content = new ContentStore(
    { ...parts, locks, unpacker, layers: options.layers ?? defaultLayersDirectory },
    directory,
  );
  await content.prepare();
  const catalog = new CatalogFile(disk, locks, directory, () => content.hasLayers());
  await catalog.prepare();
  const holds = new ImageLeases(disk, parts.archives, `${directory}/holds`);
  await holds.prepare();
  const storage: ImageStorage = { content, catalog, holds, clock, machine };
  const pendingUseUpdates = new Map<string, Promise<void>>();

  async function requireImage(name: string): Promise<ImageRecord> {
    return await ensureUnpacked(lookUp(await catalog.read(), name) ?? throwNotFound(name));
  }

  async function ensureUnpacked(record: ImageRecord): Promise<ImageRecord> {
    if (options.layers === undefined) return record;
    for (const { diffId } of record.layers) {
      if (await content.hasLayer(diffId)) continue;
      const image = { manifest: record.manifest, names: [], what: record.names[0] ?? record.id };
      await locks.shared("content", () => registerImage(storage, image));
      break;
    }
    return record;
  }

  async function roots(): Promise<string> {
    return registries.roots === null ? "" : fromUtf8(await disk.readFile(registries.roots));
  }

  /** Updates or deletes an image's record. Names that it gains are removed from other images. */
  async function updateImage(
    asked: string,
    to: (image: ImageRecord) => ImageRecord | null,
  ): Promise<StoredImage | null> {
    let changed: ImageRecord | null = null;
    await catalog.update((now) => {
      const image = lookUp(now, asked) ?? throwNotFound(asked);
      changed = to(image);
      const movedNames = new Set(changed?.names);
      const others = now.images.filter((each) => each !== image)
        .map((each) => ({ ...each, names: each.names.filter((name) => !movedNames.has(name)) }));
      return { ...now, images: changed === null ? others : [...others, changed] };
    });
    return changed === null ? null : storedImage(content, changed);
  }

  /** Updates an image's last-used time. Concurrent calls share one write. */
  function recordUse(id: string): Promise<void> {
    const note = pendingUseUpdates.get(id) ?? (async () => {
      const now = clock.now();
      await catalog.update(({ images, holds }) => {
        const image = images.find((each) => each.id === id);
        if (image === undefined || now - image.lastUsedAtMs <= lastUsedResolutionMs) return null;
        return { images: images.map((each) => each === image ? { ...image, lastUsedAtMs: now } : each), holds };
      });
    })().finally(() => pendingUseUpdates.delete(id));
    pendingUseUpdates.set(id, note);
    return note;
  }

  /** Yields the archive. The lock is taken on the first read, so a stream that is never read cannot leak it. */
  async function* streamArchive(names: readonly string[]): AsyncGenerator<Uint8Array> {
    const lock = await locks.take("content", { shared: true });
    try {
      const now = await catalog.read();
      const images = names.map((name) => savedImage(lookUp(now, name) ?? throwNotFound(name), nameInFull(name)));
      yield* streamImageArchive(images, content);
    } finally {
      lock.release();
    }
  }

  return {
    ...createImageMaker(storage, {
      ...parts,
      http: parts.network.http,
      locks,
      directory,
      existing: requireImage,
      roots,
    }),
    async find(name) {
      const record = lookUp(await catalog.read(), name);
      return record === null ? null : storedImage(content, await ensureUnpacked(record));
    },
    list: async () => (await catalog.read()).images.map((record) => storedImage(content, record)),
    load: async (source: LoadSource, { name } = {}) =>
      await locks.shared("content", () => loadImages(storage, parts, source, name)),
    pull: async (name, pullOptions = {}) =>
      await locks.shared("content", () => pullImage(storage, parts, registries, name, pullOptions), pullOptions.signal),
    async push(asked, options = {}) {
      const name = parseImage(asked);
      if (name === null || name.digest !== "") invalidName(asked);
      const record = await requireImage(asked);
      return await locks.shared("content", () => pushImage(storage, parts, registries, { record, name, options }));
    },
    async remove(...namesOrIds) {
      const known = await catalog.read();
      for (const each of namesOrIds) if (lookUp(known, each) === null) throwNotFound(each);
      for (const each of new Set(namesOrIds)) await updateImage(each, (image) => withoutName(image, nameInFull(each)));
      await deleteUnusedContent(storage, { disk, locks });
    },
    async tag(nameOrId, name) {
      const added = nameInFull(name) ?? invalidName(name);
      const tagged = await updateImage(nameOrId, (image) => ({
        ...image,
        names: [...new Set([...image.names, added])].sort(),
        localNames: [...new Set([...localNamesOf(image), added])],
      }));
      return tagged ?? throwNotFound(nameOrId);
    },
    async save(names) {
      for (const name of names) await requireImage(name); // Fail before streaming starts.
      return ReadableStream.from(streamArchive(names));
    },
    history: async (name) => await historyOf(content, await requireImage(name)),
    async hold(id, path) {
      const { id: image, layers } = await requireImage(id);
      const hold = { path, image, diffIds: layers.map(({ diffId }) => diffId) };
      await holds.add(hold);
      const heldImage = lookUp(await catalog.read(), image);
      if (heldImage === null) {
        await holds.drop(hold);
        throwNotFound(id);
      }
      if (clock.now() - heldImage.lastUsedAtMs > lastUsedResolutionMs) await recordUse(image);
    },
    collect: async (collectOptions) => await garbageCollectImages(storage, { disk, locks }, collectOptions),
  };
}

function nameInFull(name: string): string | null {
  const parsed = parseImage(name);
  return parsed === null ? null : fullName(parsed);
}

function lookUp(catalog: Catalog, name: string): ImageRecord | null {
  return findRecord(catalog, nameInFull(name), name);
}

function throwNotFound(name: string): never {
  throw new ImageError("notFound", `there is no image ${JSON.stringify(name)} here: pull it, or load it from a file`);
}

function invalidName(name: string): never {
  throw new ImageError("invalidName", `couldn't parse image name ${JSON.stringify(name)}: invalid reference format`);
}

/** Removes a name from a record. Returns null if no tag remains; digest references alone do not keep an image. */
function withoutName(image: ImageRecord, name: string | null): ImageRecord | null {
  if (name === null || !image.names.includes(name)) return null; // The image was specified by ID.
  const names = image.names.filter((each) => each !== name);
  return names.some((each) => !each.includes("@")) ? { ...image, names } : null;
}

/** An image that is named by its ID is saved with all its tags. */
function savedImage(record: ImageRecord, name: string | null): ImageToSave {
  const tags = record.names.filter((each) => !each.includes("@"));
  return { record, names: name !== null && tags.includes(name) ? [name] : tags };
}

/** Returns an image's history. Layers are assigned in order to the steps that are not marked as empty. */
async function historyOf(content: ContentStore, record: ImageRecord): Promise<HistoryStep[]> {
  const { document } = await readImage(content, record.manifest, record.names[0] ?? record.id);
  const layers = record.layers.values();
  return document.history.map(({ created, createdBy, comment, emptyLayer }) => ({
    createdAtMs: Date.parse(created) || 0,
    createdBy,
    comment,
    sizeBytes: emptyLayer ? 0 : layers.next().value?.blobBytes ?? 0,
  }));
}
