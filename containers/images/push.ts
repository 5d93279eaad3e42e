import { fullName, type ImageName } from "../../base/image_name.ts";
import { text } from "../../base/json.ts";
import { mapLimit } from "../../platform/async/mod.ts";
import type { ImageRecord } from "./catalog.ts";
import type { Digest } from "./digest.ts";
import { mediaTypes, parseJsonRecord, parseManifest } from "./documents.ts";
import { attemptsPerRequest, maxDownloads } from "./limits.ts";
import type { PullDeps } from "./pull.ts";
import { retryDelayMs } from "./remote/failures.ts";
import { openRepositories, type RegistrySettings } from "./remote/open.ts";
import type { RepositoryClient } from "./remote/repository.ts";
import type { ImageStorage } from "./storage.ts";
import { ImageError, type PushOptions } from "./types.ts";
import { readChunks } from "./unpack.ts";

const uploads = "blobs/uploads/";

/** Pushes the missing blobs, and then the manifest. @return the manifest's digest @throws {ImageError} */
export async function pushImage(
  { content }: Pick<ImageStorage, "content">,
  parts: PullDeps,
  settings: RegistrySettings,
  { record, name, options }: {
    readonly record: ImageRecord;
    readonly name: ImageName;
    readonly options: PushOptions;
  },
): Promise<Digest> {
  const opened = await openRepositories(parts, settings, name, { ...options, actions: "pull,push" });
  const registry = opened.find(({ endpoint }) => !endpoint.isMirror);
  try {
    if (registry === undefined) throw new ImageError("notFound", "no server is configured for this registry");
    const { signal, onProgress } = options;
    const bytes = new Uint8Array(await content.readDocument(record.manifest));
    const manifest = parseManifest(bytes, `the manifest of ${fullName(name)}`);
    if (manifest.kind === "index") throw new ImageError("invalid", `${fullName(name)} is a list of images`);
    const blobs = [...new Map([manifest.config, ...manifest.layers].map((part) => [part.digest, part])).values()];
    const totalBytes = blobs.reduce((sum, { size }) => sum + size, 0);
    let doneBytes = 0;
    await mapLimit(blobs, maxDownloads, async ({ digest, size }) => {
      await ensureBlob(registry, parts, { digest, path: content.blobPath(digest), signal });
      doneBytes += size;
      onProgress?.({ doneBytes, totalBytes });
    });
    const type = text(parseJsonRecord(bytes, "the manifest").mediaType) || mediaTypes.ociManifest;
    const path = `manifests/${name.tag}`;
    const response = await registry.ask({
      method: "PUT",
      path,
      headers: { "content-type": type },
      body: bytes,
      signal,
    });
    await response.body?.cancel();
    return record.manifest;
  } catch (error) {
    options.signal?.throwIfAborted();
    if (!(error instanceof ImageError)) throw error;
    throw new ImageError(error.kind, `failed to push "${fullName(name)}": ${error.message}`, { cause: error });
  } finally {
    for (const each of opened) each.close();
  }
}

async function hasBlob(registry: RepositoryClient, digest: Digest, signal: AbortSignal | undefined): Promise<boolean> {
  try {
    await (await registry.ask({ method: "HEAD", path: `blobs/${digest}`, signal })).body?.cancel();
    return true;
  } catch (error) {
    if (error instanceof ImageError && error.kind === "notFound") return false;
    throw error;
  }
}

interface LocalBlob {
  readonly digest: Digest;
  readonly path: string;
  readonly signal: AbortSignal | undefined;
}

/** Uploads a blob unless the registry has it. An interrupted upload starts again, because its offset is unknown. */
async function ensureBlob(registry: RepositoryClient, parts: PullDeps, blob: LocalBlob): Promise<void> {
  // The check is repeated, because an upload whose last response was lost has succeeded.
  for (let attempt = 1; !await hasBlob(registry, blob.digest, blob.signal); attempt++) {
    const location = await locationOf(
      await registry.ask({ method: "POST", path: uploads, body: new Uint8Array(0), signal: blob.signal }),
    );
    try {
      return await upload(registry, parts, blob, location);
    } catch (error) {
      // A 404 means that the registry has ended or forgotten this upload.
      const isTransient = error instanceof ImageError && ["failed", "unreachable", "notFound"].includes(error.kind);
      if (!isTransient || attempt >= attemptsPerRequest) throw error;
    }
    await parts.timers.sleep(retryDelayMs(attempt), blob.signal);
  }
}

/** Sends a blob with PATCH and PUT, as Docker does, because every registry supports that sequence. */
async function upload(
  registry: RepositoryClient,
  { disk }: PullDeps,
  { digest, path, signal }: LocalBlob,
  location: string,
): Promise<void> {
  const headers = { "content-type": "application/octet-stream" };
  const body = () => readChunks(disk, path);
  const commitUrl = await locationOf(
    await registry.ask({ method: "PATCH", path: uploads, at: location, headers, body, signal }),
  );
  const at = `${commitUrl}${commitUrl.includes("?") ? "&" : "?"}digest=${encodeURIComponent(digest)}`;
  await (await registry.ask({ method: "PUT", path: uploads, at, body: new Uint8Array(0), signal })).body?.cancel();
}

async function locationOf(response: Response): Promise<string> {
  await response.body?.cancel();
  const location = response.headers.get("location");
  if (location === null) throw new ImageError("failed", "the registry returned no upload location");
  return location;
}
