import { deepStrictEqual as deepEqual, ok, rejects, strictEqual as equal } from "node:assert/strict";
import { encodeReply, misdirectedStatus, type WriteStreamReply } from "../api/write_stream.ts";
import { must } from "../base/assert.ts";
import { createLog } from "../platform/log.ts";
import { createMetrics } from "../platform/metrics.ts";
import { type HttpClient, NetworkError } from "../platform/mod.ts";
import { recordingConnection, settle, VirtualTime } from "../platform/testing.ts";
import * as limits from "./limits.ts";
import { createTransport } from "./transport.ts";

/** Returns a transport to the servers `a` and `b` that has asked `a` for a stream. Ordinary requests get status 200. */
async function busyTransport({ refusesStreams = false, isFrozen = false } = {}) {
  const time = new VirtualTime();
  const requests: string[] = [];
  const connections: ReturnType<typeof recordingConnection>[] = [];
  const client: HttpClient = {
    fetch: (url, init) =>
      new Promise((resolve, reject) => {
        if (!url.includes("/livez")) requests.push(url);
        else if (isFrozen) return init?.signal?.addEventListener("abort", reject);
        resolve(new Response());
      }),
    async openFrames(_url, _headers, accept) {
      connections.push(recordingConnection());
      if (refusesStreams) throw new NetworkError("status 404");
      accept(must(connections.at(-1), "a connection"));
    },
    webSocket: () => Promise.reject(new NetworkError()),
    close() {},
  };
  const transport = createTransport({ endpoints: ["a", "b"], streamsWrites: true }, {
    network: { http: { client: () => client } },
    clock: time,
    timers: time,
    random: { int: () => 0, next: () => 0 },
    log: createLog({ component: "test", level: "error", now: () => 0, monotonic: () => 0, sink() {} }),
    metrics: createMetrics(),
  });
  const write = async (path: string) =>
    (await transport(path, { method: "POST", headers: { "user-agent": "test" } })).status;
  await Promise.all([write("/"), write("/")]);
  requests.length = 0;
  const stream = must(connections[0], "a stream was requested");
  const reply = (number: number, response: WriteStreamReply["response"]) =>
    stream.onFrame(encodeReply({ number, response }));
  return { time, requests, connections, stream, write, reply, [Symbol.dispose]: transport.close };
}

Deno.test("the client sends rapid writes over one multiplexed stream, and a write after a pause as a plain request", async () => {
  using it = await busyTransport();
  const statuses = Promise.all([it.write("/0"), it.write("/1")]);
  it.reply(1, 202);
  it.reply(0, 201);
  deepEqual(await statuses, [201, 202]);
  await it.time.advance(limits.streamedWriteGapMs + 1);
  await it.write("/late");
  deepEqual(it.requests, ["a/late"]);
});

Deno.test("the write stream client resends only the writes that the server reports as unprocessed", async () => {
  using it = await busyTransport();
  const statuses = Promise.all(["/0", "/1", "/2", "/3"].map(it.write));
  it.reply(0, misdirectedStatus);
  it.reply(2, null);
  ok(!it.stream.isClosed);
  it.reply(1, 201);
  deepEqual(await statuses, [200, 201, 200, 200]);
  deepEqual([it.requests, it.stream.isClosed], [["a/0", "a/2", "a/3"], true]);
});

Deno.test("a write on a broken write stream fails with an unknown outcome, and the next write uses another apiserver", async () => {
  using it = await busyTransport();
  const lost = it.write("/lost");
  it.stream.onClose(new NetworkError("reset", { notSent: true }));
  await rejects(lost, { outcome: "unknown" });
  await it.write("/next");
  deepEqual(it.requests, ["b/next"]);
});

Deno.test("a write that times out on a write stream does not fail a later write on the same stream", async () => {
  using it = await busyTransport();
  const timedOut = rejects(it.write("/slow"), { outcome: "unknown" });
  await it.time.advance(100);
  const later = it.write("/later");
  await it.time.advance(limits.requestTimeoutMs - 100);
  await timedOut;
  it.reply(1, 201);
  deepEqual([await later, it.stream.isClosed], [201, true]);
});

Deno.test("a streamed write to a hung apiserver fails as soon as the health probe times out", async () => {
  using it = await busyTransport({ isFrozen: true });
  const failed = rejects(it.write("/"), { outcome: "unknown" });
  await it.time.advance(limits.watchProbePeriodMs + limits.watchProbeTimeoutMs);
  await failed;
});

Deno.test("a throttled write is repeated after Retry-After", async () => {
  using it = await busyTransport();
  const status = it.write("/");
  it.reply(0, { status: 429, contentType: "", retryAfter: "1", warnings: [], body: new Uint8Array() });
  await settle();
  await it.time.advance(1_000);
  equal(await status, 200);
});

Deno.test("the client falls back to plain requests if the server refuses a write stream, and tries a stream again later", async () => {
  using it = await busyTransport({ refusesStreams: true });
  deepEqual([await it.write("/"), it.connections.length], [200, 1]);
  await it.time.advance(limits.writeStreamRetryMs + 1);
  await Promise.all([it.write("/"), it.write("/")]);
  equal(it.connections.length, 2);
});
