import { configMaps, pathOf, pods } from "../../api/resources.ts";
import { fromUtf8, utf8 } from "../../base/bytes.ts";
import type { Transport } from "../../client/mod.ts";
import { inParallel } from "../workers.ts";

export interface ApiTarget {
  readonly transports: readonly Transport[];
  /** Default: `default`. */
  readonly namespace?: string;
  /** Opens a watch. By default watches use the first transport. */
  readonly openWatch?: OpenWatch;
  cpu(): Promise<{ readonly all: number; readonly first: number }>;
}

/** Resolves when the watch is open. `chunks` resolves to the number of chunks read once `lines` lines arrived. */
export type OpenWatch = (path: string, lines: number) => Promise<{ readonly chunks: Promise<number> }>;

export interface StepResult {
  readonly figures: Readonly<Record<string, number>>;
  readonly samplesMs: readonly number[];
}

const headers = { "content-type": "application/json", accept: "application/json", "user-agent": "sauropod-bench" };
const namespaceOf = (target: ApiTarget) => target.namespace ?? "default";
/** This annotation value brings each object to about 2,000 bytes as it is served. */
const podPadding = "x".repeat(300);
const configMapPadding = "x".repeat(1_750);

/** Returns the JSON of a pod that no scheduler handles. */
function podBody(name: string): Uint8Array {
  return utf8(JSON.stringify({
    apiVersion: "v1",
    kind: "Pod",
    metadata: { name, annotations: { "sauropod.dev/padding": podPadding } },
    spec: {
      schedulerName: "nobody",
      containers: [{
        name: "pause",
        image: "sauropod.dev/pause:1",
        ports: [{ containerPort: 80 }],
        resources: { limits: { cpu: "100m", memory: "500Mi" }, requests: { cpu: "100m", memory: "500Mi" } },
      }],
    },
  }));
}

/** @throws if the response is not 2xx */
export async function send(
  transport: Transport | undefined,
  method: string,
  path: string,
  body?: Uint8Array,
  contentType = "application/json",
): Promise<void> {
  if (transport === undefined) throw new Error("No apiserver");
  const response = await transport(path, {
    method,
    headers: { ...headers, "content-type": contentType },
    ...(body === undefined ? {} : { body }),
  });
  if (!response.ok) throw new Error(`${method} ${path}: ${response.status} ${await response.text()}`);
}

export async function createPods(
  target: ApiTarget,
  { count, clients, prefix }: { readonly count: number; readonly clients: number; readonly prefix: string },
): Promise<StepResult> {
  const path = pathOf(pods, namespaceOf(target));
  const samplesMs: number[] = [];
  const before = await target.cpu();
  const startedAt = performance.now();
  await inParallel(count, clients, async (i) => {
    const sentAt = performance.now();
    await send(target.transports[i % target.transports.length], "POST", path, podBody(`${prefix}-${i}`));
    samplesMs.push(performance.now() - sentAt);
  });
  const elapsedMs = performance.now() - startedAt;
  const after = await target.cpu();
  return {
    samplesMs,
    figures: { perSecond: count / elapsedMs * 1_000, cpuUsPerCall: (after.all - before.all) / count * 1e6 },
  };
}

/** Lists all pods `times` times from the first apiserver. Each sample is the time to the body's first byte. */
export async function listPods(target: ApiTarget, times: number): Promise<StepResult> {
  const transport = target.transports[0];
  if (transport === undefined) throw new Error("No apiserver");
  const samplesMs: number[] = [];
  let bytes = 0;
  const before = await target.cpu();
  const startedAt = performance.now();
  for (let i = 0; i < times; i++) {
    const sentAt = performance.now();
    const response = await transport(pathOf(pods, namespaceOf(target)), { method: "GET", headers, stream: true });
    let first = true;
    for await (const chunk of response.body ?? []) {
      if (first) samplesMs.push(performance.now() - sentAt);
      first = false;
      bytes += chunk.length;
    }
  }
  const elapsedMs = performance.now() - startedAt;
  const after = await target.cpu();
  const megabytes = bytes / 1e6;
  return {
    samplesMs,
    figures: {
      megabytes: megabytes / times,
      megabytesPerSecond: megabytes / elapsedMs * 1_000,
      megabytesPerCpuSecond: megabytes / Math.max(after.first - before.first, 0.005),
    },
  };
}

export interface FanoutOptions {
  readonly watchers: number;
  readonly events: number;
  readonly clients: number;
  /** Called when all watches are open and have been idle for a while. */
  readonly opened?: () => Promise<void>;
}

/**
 * Opens `watchers` ConfigMap watches on the first apiserver, then creates `events` ConfigMaps of 2 KB there with
 * `clients` loops. Deliveries are counted by newlines. The sample is the time from the first write until every watcher
 * has received all events.
 */
export async function measureWatchFanout(
  target: ApiTarget,
  { watchers, events, clients, opened }: FanoutOptions,
): Promise<StepResult> {
  const transport = target.transports[0];
  if (transport === undefined) throw new Error("No apiserver");
  const path = pathOf(configMaps, namespaceOf(target));
  const stop = new AbortController();
  const listed = await transport(`${path}?limit=1`, { method: "GET", headers });
  const { metadata } = await listed.json() as { metadata: { resourceVersion: string } };
  const query = `?watch=true&resourceVersion=${metadata.resourceVersion}`;
  const open: OpenWatch = target.openWatch ?? (async (watched, lines) => {
    const init = { method: "GET", headers, stream: true, signal: stop.signal };
    const { body, status } = await transport(watched, init);
    if (body === null || status !== 200) throw new Error(`A watch was answered ${status}`);
    return { chunks: countLines(body, lines) };
  });
  const all = await Promise.all(Array.from({ length: watchers }, () => open(path + query, events)));
  await opened?.();
  const before = await target.cpu();
  const startedAt = performance.now();
  const data = { padding: configMapPadding };
  const mark = crypto.randomUUID().slice(0, 8);
  await inParallel(events, clients, async (i) => {
    const meta = { name: `fan-${mark}-${i}` };
    const body = utf8(JSON.stringify({ apiVersion: "v1", kind: "ConfigMap", metadata: meta, data }));
    await send(transport, "POST", path, body);
  });
  const chunks = (await Promise.all(all.map((each) => each.chunks))).reduce((sum, each) => sum + each, 0);
  const elapsedMs = performance.now() - startedAt;
  const after = await target.cpu();
  stop.abort();
  const deliveries = watchers * events;
  return {
    samplesMs: [elapsedMs],
    figures: {
      perSecond: deliveries / elapsedMs * 1_000,
      cpuUsPerDelivery: (after.first - before.first) / deliveries * 1e6,
      eventsPerChunk: deliveries / chunks,
    },
  };
}

/** Reads until `count` lines have ended; returns how many chunks they came in. */
async function countLines(body: ReadableStream<Uint8Array>, count: number): Promise<number> {
  const reader = body.getReader();
  let chunks = 0;
  for (let seen = 0; seen < count;) {
    const { done, value } = await reader.read();
    if (done) throw new Error(`A watch ended after ${seen} of ${count} events`);
    chunks++;
    seen += countNewlines(fromUtf8(value));
  }
  reader.cancel().catch(() => {});
  return chunks;
}

/** Counts newlines. It takes a string because strings are searched much faster than typed arrays. */
export function countNewlines(text: string): number {
  let count = 0;
  for (let at = text.indexOf("\n"); at >= 0; at = text.indexOf("\n", at + 1)) count++;
  return count;
}
