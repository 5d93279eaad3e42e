import { concatBytes } from "../../base/bytes.ts";
import { readUpTo } from "../../platform/async/mod.ts";
import type { HttpHandler } from "../../platform/mod.ts";
import { type Digest, isDigest } from "../images/digest.ts";
import { mediaTypes, parseManifest } from "../images/documents.ts";
import { ImageError } from "../images/types.ts";
import { type BlobDeps, BlobStore } from "./blobs.ts";
import { RegistryError } from "./errors.ts";
import { maxManifestBytes, maxNameLength, maxPageSize } from "./limits.ts";
import { RepositoryStore } from "./repositories.ts";

const component = "[a-z0-9]+(?:(?:[._]|__|-+)[a-z0-9]+)*";
const repositoryPattern = new RegExp(`^${component}(?:/${component})*$`);
const tagPattern = /^[A-Za-z0-9_][A-Za-z0-9_.-]{0,127}$/;

/** Serves the OCI distribution API. It has no authentication, so serve it only on a trusted address. */
export async function createRegistry(parts: BlobDeps, { directory }: { directory: string }): Promise<HttpHandler> {
  for (const name of ["blobs", "repositories"]) await parts.disk.mkdir(`${directory}/${name}`);
  const registry = new Registry(
    new BlobStore(parts, `${directory}/blobs`),
    new RepositoryStore(parts.disk, `${directory}/repositories`),
  );
  await registry.sweep();
  return async (request) => {
    try {
      return await registry.answer(request);
    } catch (error) {
      await request.body?.cancel().catch(() => {});
      if (error instanceof RegistryError) return error.response();
      if (error instanceof ImageError) return new RegistryError("MANIFEST_INVALID", error.message).response();
      throw error;
    }
  };
}

class Registry {
  readonly #blobs: BlobStore;
  readonly #repositories: RepositoryStore;

  constructor(blobs: BlobStore, repositories: RepositoryStore) {
    this.#blobs = blobs;
    this.#repositories = repositories;
  }

  /** Removes blobs that no manifest references. */
  async sweep(): Promise<void> {
    const referencedBlobs = new Set<Digest>();
    for (const name of await this.#repositories.names()) {
      const manifests = Object.keys((await this.#repositories.read(name))?.manifests ?? {});
      for (const digest of manifests) {
        referencedBlobs.add(digest);
        const manifest = parseManifest(await this.#bytesOf(digest), digest);
        if (manifest.kind === "image") {
          for (const part of [manifest.config, ...manifest.layers]) referencedBlobs.add(part.digest);
        }
      }
    }
    await this.#blobs.sweep(referencedBlobs);
  }

  async answer(request: Request): Promise<Response> {
    const url = new URL(request.url);
    const path = url.pathname; // Valid names need no percent-decoding.
    if (path === "/v2/" || path === "/v2") return Response.json({});
    if (path === "/v2/_catalog") return await this.#catalog(url);
    const match = /^\/v2\/(.+?)\/(?:(tags)\/list|(manifests|blobs\/uploads|blobs)\/([^/]*))$/.exec(path);
    const [, name = "", tags, kind, reference = ""] = match ?? [];
    if (match === null || name.length > maxNameLength || !repositoryPattern.test(name)) {
      throw new RegistryError("NAME_INVALID", `there is nothing at ${path}`);
    }
    if (tags !== undefined) return await this.#tags(name, url);
    if (kind === "manifests") return await this.#manifest(request, name, reference);
    if (kind === "blobs") return await this.#blob(request, reference);
    return await this.#upload(request, name, reference, url.searchParams);
  }

  async #catalog(url: URL): Promise<Response> {
    return pagedResponse(url, await this.#repositories.names(), (repositories) => ({ repositories }));
  }

  async #tags(name: string, url: URL): Promise<Response> {
    const repository = await this.#repositories.read(name) ?? unknownName(name);
    return pagedResponse(url, Object.keys(repository.tags).sort(), (tags) => ({ name, tags }));
  }

  async #manifest(request: Request, name: string, reference: string): Promise<Response> {
    if (!isDigest(reference) && !tagPattern.test(reference)) {
      throw new RegistryError("MANIFEST_INVALID", `${reference} is neither a tag nor a digest`);
    }
    if (request.method === "PUT") return await this.#putManifest(request, name, reference);
    const repository = await this.#repositories.read(name) ?? unknownName(name);
    const digest = isDigest(reference)
      ? reference
      : Object.hasOwn(repository.tags, reference)
      ? repository.tags[reference]
      : undefined;
    const mediaType = digest !== undefined && Object.hasOwn(repository.manifests, digest)
      ? repository.manifests[digest]
      : undefined;
    if (digest === undefined || mediaType === undefined) {
      throw new RegistryError("MANIFEST_UNKNOWN", `${name} has no manifest ${reference}`);
    }
    if (request.method === "DELETE") {
      await this.#repositories.update(name, ({ tags, manifests }) => ({
        tags: without(tags, (tag, target) => isDigest(reference) ? target === digest : tag === reference),
        manifests: isDigest(reference) ? without(manifests, (each) => each === digest) : manifests,
      }));
      return new Response(null, { status: 202 });
    }
    const bytes = await this.#bytesOf(digest);
    const headers = { "content-type": mediaType, "docker-content-digest": digest, "content-length": `${bytes.length}` };
    return new Response(withBody(request) ? bytes : null, { headers });
  }

  async #putManifest(request: Request, name: string, reference: string): Promise<Response> {
    const bytes = await readSmallBody(request);
    const manifest = parseManifest(bytes, "the manifest");
    const parts = manifest.kind === "index" ? manifest.manifests : [manifest.config, ...manifest.layers];
    for (const { digest } of parts) {
      if (await this.#blobs.sizeOf(digest) === null) {
        throw new RegistryError("MANIFEST_BLOB_UNKNOWN", `${digest}, which the manifest names, has not been pushed`);
      }
    }
    const upload = await this.#blobs.begin();
    await this.#blobs.append(upload, null, toIterable(bytes));
    const digest = await this.#blobs.finish(upload, isDigest(reference) ? reference : null);
    const declared = request.headers.get("content-type")?.replace(/;.*/, "").trim();
    const fallback = manifest.kind === "index" ? mediaTypes.ociIndex : mediaTypes.ociManifest;
    await this.#repositories.update(name, ({ tags, manifests }) => ({
      tags: isDigest(reference) ? tags : { ...tags, [reference]: digest },
      manifests: { ...manifests, [digest]: declared || fallback },
    }));
    const location = `/v2/${name}/manifests/${digest}`;
    return new Response(null, { status: 201, headers: { location, "docker-content-digest": digest } });
  }

  async #bytesOf(digest: Digest): Promise<Uint8Array<ArrayBuffer>> {
    return concatBytes(await Array.fromAsync(this.#blobs.read(digest, 0, maxManifestBytes)));
  }

  async #blob(request: Request, digest: string): Promise<Response> {
    if (!isDigest(digest)) throw new RegistryError("DIGEST_INVALID", `${digest} is not a sha256 digest`);
    const size = await this.#blobs.sizeOf(digest);
    if (size === null) throw new RegistryError("BLOB_UNKNOWN", `there is no blob ${digest}`);
    if (request.method === "DELETE") {
      await this.#blobs.remove(digest);
      return new Response(null, { status: 202 });
    }
    const range = /^bytes=([0-9]+)-([0-9]*)$/.exec(request.headers.get("range") ?? "");
    const start = Number(range?.[1] ?? 0);
    const end = range?.[2] ? Math.min(Number(range[2]) + 1, size) : size;
    if (range !== null && start >= end) throw new RegistryError("RANGE_INVALID", `${digest} has ${size} bytes`);
    const headers = new Headers({
      "content-type": "application/octet-stream",
      "docker-content-digest": digest,
      "accept-ranges": "bytes",
      "content-length": `${end - start}`,
    });
    if (range !== null) headers.set("content-range", `bytes ${start}-${end - 1}/${size}`);
    const body = withBody(request) ? ReadableStream.from(this.#blobs.read(digest, start, end)) : null;
    return new Response(body, { status: range === null ? 200 : 206, headers });
  }

  async #upload(request: Request, name: string, id: string, query: URLSearchParams): Promise<Response> {
    if (request.method === "POST") return await this.#beginUpload(request, name, query);
    if (request.method === "GET") return uploadResponse(name, id, this.#blobs.receivedBytes(id), 204);
    if (request.method === "DELETE") {
      await this.#blobs.abandon(id);
      return new Response(null, { status: 204 });
    }
    if (request.method !== "PATCH" && request.method !== "PUT") throw new RegistryError("UNSUPPORTED", request.method);
    const from = /^(?:bytes )?([0-9]+)-/.exec(request.headers.get("content-range") ?? "")?.[1];
    const received = await this.#blobs.append(
      id,
      from === undefined ? null : Number(from),
      request.body ?? toIterable(),
    );
    return request.method === "PUT" ? await this.#endUpload(name, id, query) : uploadResponse(name, id, received, 202);
  }

  async #beginUpload(request: Request, name: string, query: URLSearchParams): Promise<Response> {
    const mounted = query.get("mount");
    // Blobs are shared by all repositories, so any stored blob can be mounted without an upload.
    if (isDigest(mounted) && await this.#blobs.sizeOf(mounted) !== null) return createdResponse(name, mounted);
    const id = await this.#blobs.begin();
    if (!query.has("digest")) return uploadResponse(name, id, 0, 202);
    await this.#blobs.append(id, null, request.body ?? toIterable());
    return await this.#endUpload(name, id, query);
  }

  async #endUpload(name: string, id: string, query: URLSearchParams): Promise<Response> {
    const digest = query.get("digest");
    if (!isDigest(digest)) throw new RegistryError("DIGEST_INVALID", `${digest} is not a sha256 digest`);
    await this.#blobs.finish(id, digest);
    return createdResponse(name, digest);
  }
}

function unknownName(name: string): never {
  throw new RegistryError("NAME_UNKNOWN", `there is no repository ${name}`);
}

function withBody(request: Request): boolean {
  if (request.method === "GET") return true;
  if (request.method === "HEAD") return false;
  throw new RegistryError("UNSUPPORTED", `${request.method} is not allowed here`);
}

function createdResponse(name: string, digest: Digest): Response {
  const headers = { location: `/v2/${name}/blobs/${digest}`, "docker-content-digest": digest };
  return new Response(null, { status: 201, headers });
}

function uploadResponse(name: string, id: string, received: number, status: 202 | 204): Response {
  const headers = {
    location: `/v2/${name}/blobs/uploads/${id}`,
    "docker-upload-uuid": id,
    range: `0-${Math.max(0, received - 1)}`,
  };
  return new Response(null, { status, headers });
}

function without<T>(
  record: Readonly<Record<string, T>>,
  isGone: (key: string, value: T) => boolean,
): Record<string, T> {
  return Object.fromEntries(Object.entries(record).filter(([key, value]) => !isGone(key, value)));
}

/** Returns the page of a list selected by the `n` and `last` parameters, with a Link header to the next one. */
function pagedResponse(url: URL, all: readonly string[], body: (page: readonly string[]) => unknown): Response {
  const last = url.searchParams.get("last") ?? "";
  const count = Math.min(Number(url.searchParams.get("n") ?? maxPageSize) || 0, maxPageSize);
  const rest = all.filter((each) => each > last);
  const page = rest.slice(0, count);
  const headers = new Headers();
  if (rest.length > page.length && page.length > 0) {
    const next = new URLSearchParams({ n: `${count}`, last: page.at(-1) ?? "" });
    headers.set("link", `<${url.pathname}?${next}>; rel="next"`);
  }
  return Response.json(body(page), { headers });
}

async function readSmallBody(request: Request): Promise<Uint8Array<ArrayBuffer>> {
  const body = await readUpTo(request.body, maxManifestBytes);
  if (body === null) throw new RegistryError("SIZE_INVALID", `a manifest has at most ${maxManifestBytes} bytes`);
  return body;
}

async function* toIterable(...parts: readonly Uint8Array[]): AsyncGenerator<Uint8Array> {
  yield* parts;
}
