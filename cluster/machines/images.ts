/** Images that were built or loaded on one machine, for the kubelets of the others. */
import { hasCondition } from "../../api/conditions.ts";
import type { Node } from "../../api/gen/types.ts";
import { nodes } from "../../api/resources.ts";
import { diskLabel } from "../../api/volume_binding.ts";
import { fullName, fullRepository, parseImage } from "../../base/image_name.ts";
import { record, whole } from "../../base/json.ts";
import type { RestClient } from "../../client/types.ts";
import type { ImageStore } from "../../containers/mod.ts";
import type { CopyImage } from "../../kubelet/mod.ts";
import { abortAfter } from "../../platform/async/mod.ts";
import type { HttpClient, Timers } from "../../platform/mod.ts";
import { machineAnnotation } from "./spec.ts";
import { kubeletPort } from "../model/addresses.ts";

/** With `?name=IMAGE` it says when the image was stored; with `&archive` too, it sends the image. */
export const imagesPath = "/machine/images";

/** How long another machine may take to say whether it has an image, and how long a transfer may stall. */
const lookupMs = 3_000;
const stallMs = 30_000;

/** An image from a registry is not served: that would bypass the registry's access control, and its newer versions. */
export async function serveImages(
  images: Pick<ImageStore, "find" | "save">,
  query: URLSearchParams,
): Promise<Response> {
  const parsed = parseImage(query.get("name") ?? "");
  const image = parsed === null ? null : await images.find(fullName(parsed));
  if (parsed === null || image === null || image.names.some((name) => name.startsWith(`${fullRepository(parsed)}@`))) {
    return new Response(null, { status: 404 });
  }
  if (!query.has("archive")) return Response.json({ createdAtMs: image.createdAtMs });
  return new Response(await images.save([fullName(parsed)]));
}

/** Where the kubelet of the Node with this pod range listens; null if the range is not one of this cluster's. */
export function kubeletOrigin(podCidr: string | undefined, podPrefix: string): string | null {
  const [, prefix, number] = /^(\d+\.\d+)\.(\d+)\.0\/24$/.exec(podCidr ?? "") ?? [];
  return prefix === podPrefix ? `https://${prefix}.${number}.1:${kubeletPort}` : null;
}

export interface ImageCopierParts {
  readonly images: Pick<ImageStore, "load">;
  readonly client: Pick<RestClient, "list">;
  /** Opens a client with this node's certificate. */
  readonly connect: () => HttpClient;
  readonly timers: Timers;
  /** This machine's value of the disk label. */
  readonly machine: string;
  /** The first two bytes of every pod range: `10.64`. */
  readonly podPrefix: string;
  /** The addresses of the control-plane machines. */
  readonly controlPlanes: () => readonly string[];
}

export function createImageCopier(
  { images, client, connect, timers, machine, podPrefix, controlPlanes }: ImageCopierParts,
): CopyImage {
  const running = new Map<string, Promise<boolean>>();

  /**
   * One kubelet of each other machine. A Node may lie about its machine, but the route to its pod range then leads to
   * that machine. So the address is taken from the range, and not from the status.
   */
  async function origins(from: Parameters<CopyImage>[1]): Promise<string[]> {
    const { items } = await client.list<Node>(nodes, { labelSelector: `${diskLabel},${diskLabel}!=${machine}` });
    const byMachine = new Map<string | undefined, string>();
    for (const node of items) {
      const address = node.metadata?.annotations?.[machineAnnotation];
      const isControlPlane = address === undefined || controlPlanes().includes(address);
      if (!hasCondition(node, "Ready") || isControlPlane !== (from === "controlPlanes")) continue;
      const origin = kubeletOrigin(node.spec?.podCIDR, podPrefix);
      if (origin !== null) byMachine.set(address, origin);
    }
    return [...byMachine.values()];
  }

  async function lookUp(http: HttpClient, url: string): Promise<{ url: string; createdAtMs: number }[]> {
    using deadline = abortAfter(timers, lookupMs);
    const response = await http.fetch(url, { signal: deadline.signal });
    if (response.ok) return [{ url, createdAtMs: whole(record(await response.json()).createdAtMs) }];
    await response.body?.cancel();
    return [];
  }

  async function* download(http: HttpClient, url: string): AsyncGenerator<Uint8Array> {
    const stalled = new AbortController();
    const watch = () => timers.schedule(stallMs, () => stalled.abort(new Error(`${url} has stopped sending`)));
    let timer = watch();
    try {
      const response = await http.fetch(`${url}&archive`, { signal: stalled.signal });
      if (!response.ok) throw new Error(`${url} responded with ${response.status}`);
      for await (const chunk of response.body ?? []) {
        timer.cancel();
        yield chunk;
        timer = watch();
      }
    } finally {
      timer.cancel();
    }
  }

  async function copy(name: string, from: Parameters<CopyImage>[1]): Promise<boolean> {
    // Nodes may list each other only once a machine has joined.
    const urls = (await origins(from).catch(() => []))
      .map((origin) => `${origin}${imagesPath}?${new URLSearchParams({ name })}`);
    if (urls.length === 0) return false;
    const http = connect();
    try {
      const offers = await Promise.all(urls.map((url) => lookUp(http, url).catch(() => [])));
      const [newest] = offers.flat().sort((a, b) => b.createdAtMs - a.createdAtMs);
      if (newest !== undefined) await images.load(ReadableStream.from(download(http, newest.url)), { name });
      return newest !== undefined;
    } finally {
      http.close();
    }
  }

  return (reference, from) => {
    const parsed = parseImage(reference);
    if (parsed === null || parsed.digest !== "") return Promise.resolve(false);
    const key = `${from} ${fullName(parsed)}`;
    return running.getOrInsertComputed(key, () => copy(fullName(parsed), from).finally(() => running.delete(key)));
  };
}
