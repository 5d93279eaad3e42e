/** Shares images that were built or loaded on one machine with the other machines' kubelets. */
import type { Node } from "../../../api/gen/types.ts";
import { nodes } from "../../../api/resources.ts";
import { fullName, fullRepository, parseImage } from "../../../base/image_name.ts";
import { asRecord, numberOrZero } from "../../../base/json.ts";
import type { RestClient } from "../../../client/types.ts";
import type { ImageStore, StoredImage } from "../../../containers/mod.ts";
import type { CopyImage } from "../../../kubelet/mod.ts";
import { abortAfter } from "../../../platform/async/mod.ts";
import type { HttpClient, Timers } from "../../../platform/mod.ts";
import { imageServerOrigins, type ImageSources } from "./node_origins.ts";

/** `?name=IMAGE` returns the image's ID and creation time. Adding `&archive` returns the image itself. */
export const imagesUrlPath = "/machine/images";

/** The timeouts for an image lookup on another machine, and for a stalled transfer. */
const lookupMs = 3_000;
const stallMs = 30_000;

/** Finds a locally built or loaded image. Sharing a pulled one would bypass the registry's access control. */
async function findLocalImage(images: Pick<ImageStore, "find">, reference: string): Promise<StoredImage | null> {
  const parsed = parseImage(reference);
  if (parsed === null) return null;
  const image = await images.find(fullName(parsed));
  return image?.names.some((name) => name.startsWith(`${fullRepository(parsed)}@`)) ? null : image;
}

export async function serveImages(
  images: Pick<ImageStore, "find" | "save">,
  query: URLSearchParams,
): Promise<Response> {
  const parsed = parseImage(query.get("name") ?? "");
  const image = parsed === null ? null : await findLocalImage(images, fullName(parsed));
  if (parsed === null || image === null) return new Response(null, { status: 404 });
  if (!query.has("archive")) return Response.json({ id: image.id, createdAtMs: image.createdAtMs });
  return new Response(await images.save([fullName(parsed)]));
}

export interface ImageCopierDeps {
  readonly images: Pick<ImageStore, "find" | "load">;
  readonly client: Pick<RestClient, "list">;
  /** Opens a client with this node's certificate. */
  readonly connect: () => HttpClient;
  readonly timers: Timers;
  readonly sources: () => ImageSources;
}

interface ImageCandidate {
  readonly id: string;
  readonly createdAtMs: number;
  /** Absent if the image is local. */
  readonly url?: string;
}

export function createImageCopier({ images, client, connect, timers, sources }: ImageCopierDeps): CopyImage {
  const copies = new Map<string, Promise<boolean>>();

  async function lookUp(http: HttpClient, url: string): Promise<ImageCandidate[]> {
    using deadline = abortAfter(timers, lookupMs);
    const response = await http.fetch(url, { signal: deadline.signal });
    if (!response.ok) {
      await response.body?.cancel();
      return [];
    }
    const { id, createdAtMs } = asRecord(await response.json());
    return [{ url, id: String(id), createdAtMs: numberOrZero(createdAtMs) }];
  }

  async function* download(http: HttpClient, url: string): AsyncGenerator<Uint8Array> {
    const stallAbort = new AbortController();
    const startStallTimer = () =>
      timers.schedule(stallMs, () => stallAbort.abort(new Error(`${url} has stopped sending`)));
    let timer = startStallTimer();
    try {
      const response = await http.fetch(`${url}&archive`, { signal: stallAbort.signal });
      if (!response.ok) throw new Error(`${url} responded with ${response.status}`);
      for await (const chunk of response.body ?? []) {
        timer.cancel();
        yield chunk;
        timer = startStallTimer();
      }
    } finally {
      timer.cancel();
    }
  }

  async function copy(name: string, from: Parameters<CopyImage>[1]): Promise<boolean> {
    // Nodes are authorized to list each other only after a machine has joined.
    const all = await client.list<Node>(nodes).then(({ items }) => items, () => []);
    const urls = imageServerOrigins(all, from, sources())
      .map((origin) => `${origin}${imagesUrlPath}?${new URLSearchParams({ name })}`);
    const localImage = await findLocalImage(images, name);
    if (urls.length === 0) return localImage !== null;
    // A worker must not replace what this machine has pulled from a registry.
    if (localImage === null && from === "workers" && await images.find(name) !== null) return false;
    const http = connect();
    try {
      const candidates = await Promise.all(urls.map((url) => lookUp(http, url).catch(() => [])));
      const [newest]: ImageCandidate[] = [localImage ?? [], ...candidates].flat().sort((a, b) =>
        b.createdAtMs - a.createdAtMs
      );
      if (newest?.url !== undefined && newest.id !== localImage?.id) {
        await images.load(ReadableStream.from(download(http, newest.url)), { name });
      }
      return newest !== undefined;
    } finally {
      http.close();
    }
  }

  return (reference, from) => {
    const parsed = parseImage(reference);
    if (parsed === null || parsed.digest !== "") return Promise.resolve(false);
    const key = `${from} ${fullName(parsed)}`;
    return copies.getOrInsertComputed(key, () => copy(fullName(parsed), from).finally(() => copies.delete(key)));
  };
}
