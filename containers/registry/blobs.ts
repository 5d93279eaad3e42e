import type { Archives, Hash } from "../../platform/archives.ts";
import type { Disk, DiskFile, Random } from "../../platform/mod.ts";
import { type Digest, digestOf, hexOf } from "../images/digest.ts";
import { readChunks } from "../images/unpack.ts";
import { RegistryError } from "./errors.ts";
import { maxUploads } from "./limits.ts";

export interface BlobDeps {
  readonly disk: Disk;
  readonly random: Random;
  readonly archives: Archives;
}

interface Upload {
  readonly path: string;
  readonly file: DiskFile;
  readonly hash: Hash;
  sizeBytes: number;
  /** Whether a request is writing to this upload. Concurrent requests are rejected. */
  busy: boolean;
}

export class BlobStore {
  readonly #deps: BlobDeps;
  readonly #directory: string;
  /** The open uploads, least recently used first. */
  readonly #uploads = new Map<string, Upload>();

  constructor(parts: BlobDeps, directory: string) {
    this.#deps = parts;
    this.#directory = directory;
  }

  #pathOf(digest: Digest): string {
    return `${this.#directory}/${hexOf(digest)}`;
  }

  async sizeOf(digest: Digest): Promise<number | null> {
    return (await this.#deps.disk.stat(this.#pathOf(digest)))?.size ?? null;
  }

  read(digest: Digest, start: number, end: number): AsyncGenerator<Uint8Array> {
    return readChunks(this.#deps.disk, this.#pathOf(digest), start, end);
  }

  async remove(digest: Digest): Promise<void> {
    await this.#deps.disk.remove(this.#pathOf(digest));
  }

  /** Removes all blobs that are not in `kept`, and partial uploads. It must run before requests are served. */
  async sweep(kept: ReadonlySet<Digest>): Promise<void> {
    for (const name of await this.#deps.disk.list(this.#directory)) {
      if (!kept.has(`sha256:${name}`)) await this.#deps.disk.remove(`${this.#directory}/${name}`);
    }
  }

  async begin(): Promise<string> {
    const [oldest] = this.#uploads.size >= maxUploads ? this.#uploads.keys() : [];
    if (oldest !== undefined) await this.abandon(oldest);
    const id = this.#deps.random.uuid();
    const path = `${this.#directory}/${id}`;
    const file = await this.#deps.disk.open(path, { create: true });
    this.#uploads.set(id, { path, file, hash: this.#deps.archives.sha256(), sizeBytes: 0, busy: false });
    return id;
  }

  receivedBytes(id: string): number {
    return this.#upload(id).sizeBytes;
  }

  #upload(id: string): Upload {
    const upload = this.#uploads.get(id);
    if (upload === undefined) throw new RegistryError("BLOB_UPLOAD_UNKNOWN", "unknown or expired upload");
    if (upload.busy) throw new RegistryError("BLOB_UPLOAD_INVALID", "another request writes to this upload");
    this.#uploads.delete(id);
    this.#uploads.set(id, upload);
    return upload;
  }

  /** Appends to an upload and returns its new size. @param from the offset that the client specified, if any */
  async append(id: string, from: number | null, body: AsyncIterable<Uint8Array>): Promise<number> {
    const upload = this.#upload(id);
    if (from !== null && from !== upload.sizeBytes) {
      throw new RegistryError("RANGE_INVALID", `the upload goes on at byte ${upload.sizeBytes}, not ${from}`);
    }
    upload.busy = true;
    try {
      for await (const bytes of body) {
        upload.hash.update(bytes);
        await upload.file.writeAt(upload.sizeBytes, bytes);
        upload.sizeBytes += bytes.length;
      }
      return upload.sizeBytes;
    } finally {
      upload.busy = false;
    }
  }

  /** Completes an upload. @param expected the required digest, or null to accept any */
  async finish(id: string, expected: Digest | null): Promise<Digest> {
    const upload = this.#upload(id);
    this.#uploads.delete(id);
    const found = digestOf(upload.hash);
    await upload.file.sync();
    upload.file.close();
    if (expected !== null && found !== expected) {
      await this.#deps.disk.remove(upload.path);
      throw new RegistryError("DIGEST_INVALID", `the content has the digest ${found}, not ${expected}`);
    }
    await this.#deps.disk.rename(upload.path, this.#pathOf(found));
    return found;
  }

  async abandon(id: string): Promise<void> {
    const upload = this.#upload(id);
    this.#uploads.delete(id);
    upload.file.close();
    await this.#deps.disk.remove(upload.path);
  }
}
