import { fullName, fullRepository, type ImageName, parseImage } from "../../base/image_name.ts";
import type { Archives } from "../../platform/archives.ts";
import { mapLimit } from "../../platform/async/mod.ts";
import { DiskError, type Platform } from "../../platform/mod.ts";
import { asImageError } from "./content.ts";
import { type Digest, isDigest } from "./digest.ts";
import { type Descriptor, mediaTypes, parseConfig, parseManifest } from "./documents.ts";
import { chooseManifest, requirePlatformMatch } from "./host_platform.ts";
import { maxDocumentBytes, maxDownloads } from "./limits.ts";
import { downloadBlob } from "./remote/download.ts";
import { openRepositories, type RegistrySettings } from "./remote/open.ts";
import type { RemoteRequest, RepositoryClient } from "./remote/repository.ts";
import { type ImageStorage, registerImage } from "./storage.ts";
import { ImageError, type PullOptions, type StoredImage } from "./types.ts";

export interface PullDeps extends Pick<Platform, "disk" | "processes" | "network" | "timers"> {
  readonly archives: Archives;
}

const accepted = [mediaTypes.ociIndex, mediaTypes.dockerList, mediaTypes.ociManifest, mediaTypes.dockerManifest].join(
  ", ",
);

/** Pulls an image. @throws {ImageError} with the same wording as containerd */
export async function pullImage(
  storage: ImageStorage,
  parts: PullDeps,
  settings: RegistrySettings,
  asked: string,
  options: PullOptions,
): Promise<StoredImage> {
  const name = parseImage(asked);
  if (name === null) {
    throw new ImageError("invalidName", `couldn't parse image name ${JSON.stringify(asked)}: invalid reference format`);
  }
  const pull = new Pull(storage, parts, name, options);
  try {
    await pull.open(settings);
    return await pull.run();
  } catch (error) {
    options.signal?.throwIfAborted();
    const cause = error instanceof DiskError ? asImageError(error) : error;
    if (!(cause instanceof ImageError)) throw error;
    throw new ImageError(cause.kind, `failed to pull and unpack image "${fullName(name)}": ${cause.message}`, {
      cause,
    });
  } finally {
    pull.close();
  }
}

class Pull {
  readonly #storage: ImageStorage;
  readonly #deps: PullDeps;
  readonly #name: ImageName;
  readonly #options: PullOptions;
  #servers: readonly RepositoryClient[] = [];
  #opened: readonly RepositoryClient[] = [];

  constructor(storage: ImageStorage, parts: PullDeps, name: ImageName, options: PullOptions) {
    this.#storage = storage;
    this.#deps = parts;
    this.#name = name;
    this.#options = options;
  }

  async open(settings: RegistrySettings): Promise<void> {
    this.#opened = await openRepositories(this.#deps, settings, this.#name, { ...this.#options, actions: "pull" });
    this.#servers = this.#opened;
  }

  close(): void {
    for (const server of this.#opened) server.close();
  }

  async run(): Promise<StoredImage> {
    const { content, machine } = this.#storage;
    const what = fullName(this.#name);
    const target = this.#name.digest === "" ? await this.#resolve() : this.#name.digest;
    let manifest = target;
    let parsed = parseManifest(await this.#fetchManifest(target), `the manifest of ${what}`);
    if (parsed.kind === "index") {
      manifest = chooseManifest(parsed.manifests, machine, what).digest;
      parsed = parseManifest(await this.#fetchManifest(manifest), `the manifest of ${what}`);
      if (parsed.kind === "index") throw new ImageError("invalid", `${what} is a nested image index`);
    }
    const { config, layers } = parsed;
    const progress = this.#progressOf([config, ...layers]);
    await this.#fetch(config, progress);
    const { diffIds, platform } = parseConfig(
      await content.readDocument(config.digest),
      `the configuration of ${what}`,
    );
    requirePlatformMatch(platform, machine, what); // Fail before downloading the layers.
    const unpackers = content.newUnpackers();
    await mapLimit(layers, maxDownloads, async (layer, index) => {
      await this.#fetch(layer, progress);
      const diffId = diffIds[index];
      if (diffId !== undefined) await content.unpack(layer.digest, diffId, unpackers, this.#options.signal);
    }).finally(() => unpackers.close());
    const names = [...new Set([what, `${fullRepository(this.#name)}@${target}`])];
    return await registerImage(this.#storage, { manifest, names, isPulled: true, what, signal: this.#options.signal });
  }

  /** Tries each server in turn. If all fail, throws the last one's error with the mirrors' messages appended. */
  async #requestFromAny(
    request: RemoteRequest,
    servers: readonly RepositoryClient[] = this.#servers.filter(({ endpoint }) => endpoint.pulls),
  ): Promise<Response> {
    const { signal } = this.#options;
    let reason: unknown = new ImageError("notFound", "no server is configured for this registry");
    const mirrors: string[] = [];
    for (const server of servers) {
      try {
        return await server.ask({ signal, ...request });
      } catch (error) {
        signal?.throwIfAborted();
        reason = error;
        if (error instanceof ImageError && server !== servers.at(-1)) {
          mirrors.push(`mirror ${server.endpoint.url}: ${error.message}`);
        }
        const isDown = error instanceof ImageError && error.kind === "unreachable" && server.endpoint.isMirror;
        if (isDown) this.#servers = this.#servers.filter((each) => each !== server);
      }
    }
    if (!(reason instanceof ImageError) || mirrors.length === 0) throw reason;
    throw new ImageError(reason.kind, [reason.message, ...mirrors].join("; "), { cause: reason });
  }

  /** Resolves the tag to its current digest. Registries that count pulls do not count a HEAD request. */
  async #resolve(): Promise<Digest> {
    const path = `manifests/${this.#name.tag}`;
    const servers = this.#servers.filter(({ endpoint }) => endpoint.resolves);
    const response = await this.#requestFromAny({ method: "HEAD", path, headers: { accept: accepted } }, servers);
    const digest = response.headers.get("docker-content-digest");
    if (isDigest(digest)) return digest;
    return await this.#downloadManifest(this.#name.tag, servers);
  }

  async #downloadManifest(reference: string, servers?: readonly RepositoryClient[]): Promise<Digest> {
    const request = { path: `manifests/${reference}`, headers: { accept: accepted }, maxBodyBytes: maxDocumentBytes };
    const response = await this.#requestFromAny({ method: "GET", ...request }, servers);
    return await this.#storage.content.putDocument(await response.bytes());
  }

  /** Returns a manifest, downloading it unless it is already stored. */
  async #fetchManifest(digest: Digest): Promise<Uint8Array> {
    const { content } = this.#storage;
    if (!isDigest(digest)) throw new ImageError("invalid", `unsupported digest ${digest}: only sha256 is in use`);
    await content.addOnce(digest, async () => {
      const found = await this.#downloadManifest(digest);
      if (found !== digest) throw new ImageError("damaged", `the registry sent the manifest ${found} for ${digest}`);
    }, this.#options.signal);
    return await content.readDocument(digest);
  }

  async #fetch(descriptor: Descriptor, progress: (bytes: number) => void): Promise<void> {
    const { content } = this.#storage;
    const { digest, size } = descriptor;
    const partial = content.partialPath(digest);
    let reportedBytes = 0;
    await content.addOnce(digest, async () => {
      await downloadBlob(this.#deps, {
        descriptor,
        partial,
        open: (fromByte, signal) => {
          const headers: Record<string, string> = fromByte === 0 ? {} : { range: `bytes=${fromByte}-` };
          return this.#requestFromAny({ method: "GET", path: `blobs/${digest}`, headers, signal });
        },
        onBytes(count) {
          reportedBytes += count;
          progress(count);
        },
        signal: this.#options.signal,
      });
      await this.#deps.disk.rename(partial, content.blobPath(digest));
    }, this.#options.signal);
    progress(size - reportedBytes);
  }

  #progressOf(parts: readonly Descriptor[]): (bytes: number) => void {
    const totalBytes = parts.reduce((sum, { size }) => sum + size, 0);
    let doneBytes = 0;
    return (bytes) => {
      if (bytes === 0) return;
      doneBytes += bytes;
      this.#options.onProgress?.({ doneBytes, totalBytes });
    };
  }
}
