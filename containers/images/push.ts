import { fullName, type ImageName } from "../../base/image_name.ts";
import { text } from "../../base/json.ts";
import { mapLimit } from "../../platform/async/mod.ts";
import type { Disk } from "../../platform/mod.ts";
import type { ImageRecord } from "./catalog.ts";
import type { Digest } from "./digest.ts";
import { mediaTypes, parseJsonRecord, parseManifest } from "./documents.ts";
import { attemptsPerRequest, maxDownloads } from "./limits.ts";
import type { PullDeps } from "./pull.ts";
import { openRepositories, type RegistrySettings } from "./remote/open.ts";
import type { RepositoryClient } from "./remote/repository.ts";
import type { ImageStorage } from "./storage.ts";
import { ImageError, type PushOptions } from "./types.ts";
import { readChunks } from "./unpack.ts";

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
  const opened = await openRepositories(parts, settings, name, { actions: "pull,push", credentials: [] });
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
      const path = content.blobPath(digest);
      if (!await hasBlob(registry, digest, signal)) await upload(registry, { digest, path, disk: parts.disk, signal });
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

/** Uploads a blob with POST, PATCH and PUT, as Docker does, because every registry supports that sequence. */
async function upload(
  registry: RepositoryClient,
  { digest, path, disk, signal }: {
    readonly digest: Digest;
    readonly path: string;
    readonly disk: Disk;
    readonly signal: AbortSignal | undefined;
  },
): Promise<void> {
  const uploads = "blobs/uploads/";
  const locationOf = async (answer: Response) => {
    await answer.body?.cancel();
    const place = answer.headers.get("location");
    if (place === null) throw new ImageError("failed", "the registry returned no upload location");
    return place;
  };
  const headers = { "content-type": "application/octet-stream" };
  const body = () => readChunks(disk, path);
  const empty = new Uint8Array(0);
  for (let attempt = 1;; attempt++) {
    try {
      const uploadUrl = await locationOf(await registry.ask({ method: "POST", path: uploads, body: empty, signal }));
      const commitUrl = await locationOf(
        await registry.ask({ method: "PATCH", path: uploads, at: uploadUrl, headers, body, signal }),
      );
      const at = `${commitUrl}${commitUrl.includes("?") ? "&" : "?"}digest=${encodeURIComponent(digest)}`;
      return void await (await registry.ask({ method: "PUT", path: uploads, at, body: empty, signal })).body?.cancel();
    } catch (error) {
      // An interrupted upload restarts from the beginning, because the registry's offset is unknown.
      const isTransient = error instanceof ImageError && ["failed", "unreachable"].includes(error.kind);
      if (!isTransient || attempt >= attemptsPerRequest) throw error;
    }
  }
}
