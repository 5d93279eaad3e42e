import { setFlagsFromString } from "node:v8";
import { runInNewContext } from "node:vm";
import { utf8 } from "../../base/bytes.ts";
import { pods } from "../../api/resources.ts";
import { ResourceCache } from "../../apiserver/watchcache/resource_cache.ts";
import { encodeForStorage } from "../../apiserver/watchcache/splice.ts";
import { storedResource } from "../../apiserver/watchcache/cached.ts";
import type { KubeObject } from "../../api/meta.ts";
import type { LeaseId, Revision } from "../../store/types.ts";

/**
 * Measures the watch cache's memory for `count` pods, including their own bytes: heap and buffers after a full
 * collection, divided by the bytes as served. It runs in this process, because a live apiserver's resident size says
 * more about its garbage than about its data.
 */
export async function cachedObjectOverhead(
  count: number,
): Promise<{ readonly bytesPerObject: number; readonly factor: number }> {
  const resource = storedResource(pods, "/registry/pods/", () => ({}));
  const cache = new ResourceCache(resource);
  const stored = Array.from({ length: count }, (_, i) => encodeForStorage(pods, pod(`pod-${i}`)));
  const before = await usedBytes();
  for (const [i, bytes] of stored.entries()) {
    const key = utf8(`/registry/pods/default/pod-${i}`);
    const revision = (i + 1) as Revision;
    cache.apply(`/registry/pods/default/pod-${i}`, {
      type: "put",
      kv: { key, value: bytes, createRevision: revision, modRevision: revision, version: 1, lease: 0n as LeaseId },
    });
  }
  const allocatedBytes = await usedBytes() - before;
  // `stored` was kept alive until here so that it counts in both measurements.
  stored.length = 0;
  let servedBytes = 0;
  for (const { bytes } of cache.list("")) servedBytes += bytes.length;
  return { bytesPerObject: allocatedBytes / count, factor: allocatedBytes / servedBytes };
}

function pod(name: string): KubeObject {
  return {
    metadata: { name, namespace: "default", annotations: { "sauropod.dev/padding": "x".repeat(1_400) } },
    spec: { containers: [{ name: "pause", image: "sauropod.dev/pause:1" }] },
    status: { phase: "Pending" },
  } as KubeObject;
}

/** Returns the heap and buffer bytes in use after garbage collection. */
export async function usedBytes(): Promise<number> {
  const collect = garbageCollector();
  // Two rounds also collect the objects that are released a turn later.
  for (let i = 0; i < 2; i++) {
    await new Promise((resolve) => setTimeout(resolve, 0));
    collect();
  }
  const { heapUsed, external } = Deno.memoryUsage();
  return heapUsed + external;
}

function garbageCollector(): () => void {
  setFlagsFromString("--expose-gc");
  const collect: unknown = runInNewContext("gc");
  if (typeof collect !== "function") throw new Error("V8 does not expose its collector");
  return () => void collect();
}

/** Returns the resident set size of a process in bytes, or 0 if it has exited. */
export function residentBytes(pid: number): number {
  try {
    const status = Deno.readTextFileSync(`/proc/${pid}/status`);
    return Number(/^VmRSS:\s+(\d+) kB$/m.exec(status)?.[1] ?? 0) * 1_024;
  } catch {
    return 0;
  }
}
