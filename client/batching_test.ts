import assert from "node:assert/strict";
import { fromUtf8, utf8 } from "../base/bytes.ts";
import {
  batchMediaType,
  batchPath,
  decodeBatchRequests,
  encodeBatchResponses,
  maxBatchRequests,
} from "../api/batch.ts";
import { createBatchingTransport } from "./batching.ts";
import { TransportError } from "./errors.ts";
import * as limits from "./limits.ts";
import { settle } from "./testing.ts";
import type { Transport } from "./types.ts";

type Init = Parameters<Transport>[1];

/** An apiserver that answers when told; each answer is 201 with the path as its body. */
function server() {
  const calls: { readonly paths: readonly string[]; readonly answer: (refuse?: Response | Error) => void }[] = [];
  const transport: Transport = (path, init) => {
    const { promise, resolve, reject } = Promise.withResolvers<Response>();
    const requests = path === batchPath ? decodeBatchRequests(init.body ?? new Uint8Array(0)) : null;
    calls.push({
      paths: requests?.map((each) => each.path) ?? [path],
      answer(refuse) {
        if (refuse instanceof Error) return reject(refuse);
        if (refuse !== undefined) return resolve(refuse);
        if (requests === null) return resolve(new Response(path, { status: 201 }));
        const answers = requests.map((each) => ({
          status: 201,
          contentType: "text/plain",
          retryAfter: each.path === "/busy" ? "1" : "",
          warnings: [],
          body: new Uint8Array(utf8(each.path)),
        }));
        resolve(new Response(encodeBatchResponses(answers), { headers: { "content-type": batchMediaType } }));
      },
    });
    return promise;
  };
  return { calls, transport };
}

const write: Init = { method: "POST", headers: { "content-type": "application/json" }, body: utf8("{}") };

Deno.test("createBatchingTransport() sends a lone write immediately, and batches the writes that arrive meanwhile", async () => {
  const { calls, transport } = server();
  const send = createBatchingTransport(transport);
  const texts: string[] = [];
  const post = (path: string) => void send(path, write).then(async (response) => texts.push(await response.text()));
  post("/1");
  await settle();
  assert.deepEqual(calls.map(({ paths }) => paths), [["/1"]]);
  post("/2");
  post("/3");
  await settle();
  assert.deepEqual(calls[1]?.paths, ["/2", "/3"], "asked for in one turn");
  post("/4");
  await settle();
  post("/5");
  await settle();
  assert.equal(calls.length, limits.maxConcurrentBatches, "as many as may be are under way");
  calls[1]?.answer();
  await settle();
  assert.deepEqual(texts, ["/2", "/3"]);
  assert.deepEqual(calls[2]?.paths, ["/4", "/5"]);
  calls[0]?.answer();
  calls[2]?.answer();
  await settle();
  assert.deepEqual(texts.sort(), ["/1", "/2", "/3", "/4", "/5"]);
});

Deno.test("createBatchingTransport() does not batch reads, watches or abortable calls, and limits a batch's size", async () => {
  const { calls, transport } = server();
  const send = createBatchingTransport(transport);
  const { signal } = new AbortController();
  for (const init of [{ ...write, method: "GET" }, { ...write, stream: true }, { ...write, signal }]) {
    void send("/alone", init);
  }
  void send("/large", { ...write, body: new Uint8Array(limits.maxBatchedBodyBytes + 1) });
  assert.deepEqual(calls.map(({ paths }) => paths), [["/alone"], ["/alone"], ["/alone"], ["/large"]]);
  for (let i = 0; i < maxBatchRequests + 1; i++) void send(`/${i}`, write);
  await settle();
  assert.deepEqual(calls.slice(4).map(({ paths }) => paths.length), [maxBatchRequests, 1]);
  const big = { ...write, body: new Uint8Array(limits.maxBatchedBodyBytes) };
  for (let i = 0; i < 32; i++) void send(`/${i}`, big);
  calls[4]?.answer();
  await settle();
  assert.equal(calls[6]?.paths.length, 15, "a MiB");
});

Deno.test("createBatchingTransport() fails all calls of a lost batch, and resends a throttled call on its own", async () => {
  const { calls, transport } = server();
  const send = createBatchingTransport(transport);
  const lost = new TransportError("unknown", "the connection failed");
  const failed = Promise.allSettled([send("/1", write), send("/2", write)]);
  await settle();
  calls[0]?.answer(lost);
  assert.deepEqual(await failed, [{ status: "rejected", reason: lost }, { status: "rejected", reason: lost }]);

  const short = Promise.allSettled([send("/1", write), send("/2", write)]);
  await settle();
  calls[1]?.answer(new Response("", { status: 200 }));
  for (const each of await short) {
    assert.ok(each.status === "rejected" && each.reason instanceof TransportError && each.reason.outcome === "unknown");
  }

  const refused = Promise.all([send("/1", write), send("/2", write)]);
  await settle();
  calls[2]?.answer(new Response("no", { status: 401 }));
  for (const each of await refused) assert.deepEqual([each.status, await each.text()], [401, "no"]);

  const busy = Promise.all([send("/busy", write), send("/2", write)]);
  await settle();
  calls[3]?.answer();
  await settle();
  assert.deepEqual(calls[4]?.paths, ["/busy"]);
  calls[4]?.answer();
  assert.deepEqual((await busy).map(({ status }) => status), [201, 201]);
});

Deno.test("createBatchingTransport() stops batching permanently if the server does not support it", async () => {
  const { calls, transport } = server();
  const send = createBatchingTransport(transport);
  const both = Promise.all([send("/1", write), send("/2", write)]);
  await settle();
  calls[0]?.answer(new Response(fromUtf8(utf8("404 page not found")), { status: 404 }));
  await settle();
  assert.deepEqual(calls.slice(1).map(({ paths }) => paths), [["/1"], ["/2"]]);
  for (const call of calls.slice(1)) call.answer();
  assert.deepEqual((await both).map(({ status }) => status), [201, 201]);
  void send("/3", write);
  assert.deepEqual(calls[3]?.paths, ["/3"]);
});

Deno.test("createBatchingTransport() sends each write separately when the server rejects the batch", async () => {
  const transport = createBatchingTransport((path) =>
    Promise.resolve(new Response(path, { status: path === batchPath ? 400 : 200 }))
  );
  const answers = await Promise.all(
    ["/a", "/b"].map(async (path) => (await transport(path, { method: "DELETE", headers: {} })).text()),
  );
  assert.deepEqual(answers, ["/a", "/b"]);
});

Deno.test("request batching preserves every HTTP header of every request", async () => {
  const seen: Record<string, Init["headers"]> = {};
  const { transport, calls } = server();
  const send = createBatchingTransport((path, init) => {
    const response = transport(path, init);
    const { "content-type": _, accept: _accept, ...others } = init.headers;
    for (const each of calls.at(-1)?.paths ?? []) seen[each] = others;
    calls.at(-1)?.answer();
    return response;
  });
  const given = {
    "/1": { "user-agent": "a" },
    "/2": { "user-agent": "a" },
    "/3": { "user-agent": "b" },
    "/4": { "user-agent": "a", "impersonate-user": "nobody" },
    "/5": { "user-agent": "a", Authorization: "Bearer other" },
    "/6": {},
    "/7": {},
  };
  await Promise.all(Object.entries(given).map(([path, headers]) => send(path, { ...write, headers })));
  assert.deepEqual(seen, given);
  assert.deepEqual(calls.map(({ paths }) => paths).filter(({ length }) => length > 1), [["/1", "/2"], ["/6", "/7"]]);
});
