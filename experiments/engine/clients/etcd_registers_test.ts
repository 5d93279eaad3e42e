import assert from "node:assert/strict";
import { stubProperties } from "../../../cluster/testing.ts";
import { etcdRegisters, watchEtcd } from "./etcd_registers.ts";

/** Runs `body` with a fetch() that answers with `answer` and forgets its signal at once. */
async function withFetch<T>(answer: () => Response, body: () => Promise<T>): Promise<T> {
  const before = globalThis.fetch;
  globalThis.fetch = () => Promise.resolve(answer());
  try {
    return await body();
  } finally {
    globalThis.fetch = before;
  }
}

Deno.test("watchEtcd() ends and cancels the response body on abort, even if fetch() ignores the signal", async () => {
  const line = JSON.stringify({
    result: {
      header: { revision: "9" },
      events: [{ kv: { key: btoa("/chaos/a"), value: btoa("v"), mod_revision: "7", version: "1" } }],
    },
  });
  // A line cut in two, and then silence.
  const chunks = [line.slice(0, 40), `${line.slice(40)}\n`];
  let cancelled = false;
  const silent = () =>
    new Response(
      new ReadableStream<Uint8Array>({
        start: (sink) => chunks.forEach((each) => sink.enqueue(new TextEncoder().encode(each))),
        cancel: () => void (cancelled = true),
      }),
    );
  const stop = new AbortController();
  const seen: string[] = [];
  const end = await withFetch(silent, () =>
    watchEtcd(["http://one"], "/chaos/")(
      "6",
      (event) => {
        seen.push(`${event.type} ${event.key}=${event.value} at ${event.resourceVersion}`);
        stop.abort();
      },
      (version) => seen.push(`everything up to ${version}`),
      stop.signal,
    ));
  assert.equal(end, "ended");
  assert.deepEqual(seen, ["ADDED a=v at 7"]);
  assert.ok(cancelled, "the connection is given back");
});

Deno.test("etcdRegisters() reports a failed compare-and-swap as refused, and an etcd timeout as an unknown outcome", async () => {
  const registers = etcdRegisters(["http://one"], "/chaos/");
  const failed = { header: { revision: "3" }, responses: [{ response_range: { kvs: [] } }] };
  const refused = await withFetch(
    () => Response.json(failed),
    () => registers.perform("a", { kind: "swap", expected: "x", value: "y" }, null),
  );
  assert.deepEqual(refused, { kind: "refused", missing: true });
  const unknown = await withFetch(
    () => Response.json({ error: "etcdserver: request timed out" }, { status: 503 }),
    () => registers.perform("a", { kind: "swap", expected: "x", value: "y" }, null),
  );
  assert.deepEqual(unknown, { kind: "unknown", error: "etcdserver: request timed out" });
});

/** Replaces fetch() by one that records its requests, and gives these answers in turn. */
function gateway(...answers: (Response | Error)[]) {
  const requests: { url: string; body: Record<string, unknown> }[] = [];
  async function fetch(url: string, { body }: { body: string }): Promise<Response> {
    requests.push({ url, body: JSON.parse(body) });
    const answer = answers.shift();
    if (answer instanceof Response) return answer;
    throw answer;
  }
  return Object.assign(stubProperties(globalThis, { fetch }), { requests });
}

Deno.test("only a refused connection is retried, for one round, and a member that responds is kept", async () => {
  const refused = new TypeError("connection refused");
  const cases: [(Response | Error)[], string, string][] = [
    [[refused, Response.json({})], "done", "abb"],
    [[refused, refused, refused], "unknown", "abab"],
    [[new TypeError("connection reset")], "unknown", "ab"],
    [[Response.json({ error: "no leader" }, { status: 503 })], "unknown", "aa"],
  ];
  for (const [answers, kind, members] of cases) {
    using etcd = gateway(...answers, Response.json({}));
    const registers = etcdRegisters(["a", "b"], "/p/");
    assert.deepEqual((await registers.perform("k", { kind: "get" }, null)).kind, kind);
    assert.deepEqual(await registers.perform("k", { kind: "get" }, null), { kind: "done", known: null, version: null });
    assert.deepEqual(etcd.requests.map(({ url }) => url[0]).join(""), members);
  }
});

Deno.test("a deletion in etcd compares the expected value, or else that the key exists", async () => {
  const cases = [
    ["v", { target: "VALUE", result: "EQUAL", value: btoa("v") }],
    [null, { target: "VERSION", result: "GREATER", version: "0" }],
  ] as const;
  for (const [expected, compare] of cases) {
    using etcd = gateway(Response.json({ succeeded: true, header: { revision: "8" } }));
    assert.deepEqual(await etcdRegisters(["a"], "/p/").perform("k", { kind: "delete", expected }, null), {
      kind: "done",
      known: null,
      version: "8",
    });
    assert.deepEqual(etcd.requests[0]?.body.compare, [{ key: btoa("/p/k"), ...compare }]);
  }
});

Deno.test("a watch of etcd covers its prefix from the next revision, and tells a compaction from other ends", async () => {
  const cases = [
    [{ canceled: true, compact_revision: "9" }, "compacted"],
    [{ canceled: true }, "ended"],
    [{}, "ended"],
  ] as const;
  for (const [result, end] of cases) {
    using etcd = gateway(new Response(`${JSON.stringify({ result })}\n`));
    assert.deepEqual(await watchEtcd(["a"], "/p/")("7", () => {}, () => {}, new AbortController().signal), end);
    assert.deepEqual(etcd.requests[0]?.body.create_request, {
      key: btoa("/p/"),
      range_end: btoa("/p0"),
      start_revision: "8",
    });
  }
});
