import { serverInstanceHeader } from "../api/instance.ts";
import assert from "node:assert/strict";
import { parseMetrics } from "../platform/deno/test_metrics.ts";
import { createMetrics } from "../platform/metrics.ts";
import { type HttpClient, NetworkError } from "../platform/mod.ts";
import { TransportError } from "./errors.ts";
import { createHedgingTransport } from "./hedging.ts";
import * as limits from "./limits.ts";
import { settle, silentLog, testRandom, VirtualTime } from "./testing.ts";
import { type ClosableTransport, createTransport } from "./transport.ts";

type Responder = (url: string, init: RequestInit) => Response | Promise<Response>;

/** An HTTP world: one answer function a host; a missing one refuses connections. */
function setUp(hosts: Record<string, Responder>, seed = 1, http2: true | "only" = true, token?: string) {
  const time = new VirtualTime();
  const sent: string[] = [];
  const open = new Set<HttpClient>();
  let clients = 0;
  let wakeUps = 0;
  const schedule = (delayMs: number, fn: () => void) => time.timers.schedule(delayMs, () => (wakeUps++, fn()));
  const timers = { ...time.timers, schedule };
  const pings: { answer?: (signal: AbortSignal) => Promise<boolean> } = {};
  const metrics = createMetrics();
  const network = {
    http: {
      serve: () => Promise.reject(new Error("not here")),
      client(): HttpClient {
        clients++;
        const client: HttpClient = {
          async fetch(url, init = {}) {
            const host = new URL(url).hostname;
            sent.push(`${init.method} ${host}`);
            const answer = hosts[host];
            if (answer === undefined) throw new NetworkError("refused", { notSent: true });
            const aborted = new Promise<never>((_, reject) => {
              init.signal?.addEventListener("abort", () => reject(init.signal?.reason));
            });
            return await Promise.race([answer(url, init), aborted]);
          },
          ping: async (_url, signal) => await pings.answer?.(signal) ?? false,
          webSocket: () => Promise.reject(new Error("not here")),
          close: () => open.delete(client),
        };
        open.add(client);
        return client;
      },
    },
  };
  const transport: ClosableTransport = createTransport(
    { endpoints: ["https://a", "https://b", "https://c"], http2, ...(token !== undefined && { token }) },
    { network, clock: time.clock, timers, random: testRandom(seed), log: silentLog, metrics },
  );
  const get = () => transport("/x", { method: "GET", headers: {} });
  const post = () => transport("/x", { method: "POST", headers: {}, body: new Uint8Array([1]) });
  const watch = (signal?: AbortSignal) =>
    transport("/x?watch=true", {
      method: "GET",
      headers: {},
      stream: true,
      ...(signal === undefined ? {} : { signal }),
    });
  return {
    time,
    transport,
    metrics,
    sent,
    hosts,
    pings,
    open,
    get,
    post,
    watch,
    clients: () => clients,
    wakeUps: () => wakeUps,
  };
}

const ok: Responder = () => new Response("fine");
const broken: Responder = () => Promise.reject(new NetworkError("reset"));

Deno.test("createTransport() retries a GET on the next apiserver when the connection breaks, and keeps using that one", async () => {
  const { get, sent, transport } = setUp({ a: broken, b: broken, c: ok });
  assert.equal(await (await get()).text(), "fine");
  assert.equal(sent.at(-1), "GET c");
  sent.length = 0;
  await get();
  assert.deepEqual(sent, ["GET c"]);
  transport.close();
});

Deno.test("createTransport() retries a write on another apiserver only if the request was certainly not sent", async () => {
  const refusing = setUp({ b: ok });
  assert.equal(await (await refusing.post()).text(), "fine");
  refusing.transport.close();

  const breaking = setUp({ a: broken, b: broken, c: broken });
  await assert.rejects(breaking.post(), (error) => error instanceof TransportError && error.outcome === "unknown");
  assert.equal(breaking.sent.length, 1);
  breaking.transport.close();
});

Deno.test("createTransport() rejects with notSent when no endpoint accepts a connection", async () => {
  const { post, sent, transport } = setUp({});
  await assert.rejects(post(), (error) => error instanceof TransportError && error.outcome === "notSent");
  assert.equal(sent.length, 3);
  transport.close();
});

Deno.test("createTransport() abandons an unresponsive endpoint after the timeout", async () => {
  const { get, sent, time, transport, hosts } = setUp({ a: ok, b: ok, c: ok });
  await get();
  const first = sent[0]?.slice(4) ?? "";
  hosts[first] = () => new Promise(() => {});
  const answer = get();
  await time.advance(limits.requestTimeoutMs + 1);
  assert.equal(await (await answer).text(), "fine");
  assert.notEqual(sent.at(-1), `GET ${first}`);
  transport.close();
  assert.equal(time.pending, 0);
});

Deno.test("createTransport() retries a 503 on another apiserver after Retry-After, a bounded number of times", async () => {
  const busy: Responder = () => new Response("no leader", { status: 503, headers: { "retry-after": "1" } });
  const { get, sent, time, transport } = setUp({ a: busy, b: busy, c: busy });
  const answer = get();
  await time.advance(900);
  assert.equal(sent.length, 1);
  await time.advance(60_000);
  assert.equal((await answer).status, 503);
  assert.equal(sent.length, 1 + limits.maxThrottleRetries);
  assert.equal(new Set(sent).size, 3);
  transport.close();
});

Deno.test("createTransport() opens another HTTP/2 connection before watches exhaust the stream limit of the first", async () => {
  const silent: Responder = () => new Response(new ReadableStream({}));
  const { watch, clients, transport } = setUp({ a: silent, b: silent, c: silent });
  const open: Response[] = [];
  for (let i = 0; i < limits.streamsPerWatchClient + 1; i++) open.push(await watch());
  assert.equal(clients(), 2);
  for (const response of open) await response.body?.cancel();
  await watch();
  assert.equal(clients(), 2);
  transport.close();
});

Deno.test("createTransport() ends the watches of an apiserver that stopped without closing its connections", async () => {
  const { watch, get, hosts, time, transport, sent } = setUp({ a: ok, b: ok, c: ok });
  await get();
  const first = sent[0]?.slice(4) ?? "";
  hosts[first] = (url) => url.includes("watch") ? new Response(new ReadableStream({})) : new Promise(() => {});
  const response = await watch();
  const ended = response.body?.getReader().read().then(() => "data", () => "failed");
  await time.advance(limits.watchProbePeriodMs * 2 + limits.watchProbeTimeoutMs + 10);
  assert.equal(await ended, "failed");
  await get();
  assert.notEqual(sent.at(-1), `GET ${first}`);
  transport.close();
});

Deno.test("createTransport() ends the watches of an apiserver that a request could not reach, even if a later one succeeds", async () => {
  // As after a power cut: the watch's connection stays silent for ever, new ones are answered by the next process.
  const silent: Responder = () => new Response(new ReadableStream({ start: () => {} }));
  const worlds = { a: silent, b: silent, c: silent };
  const { watch, post, hosts, transport } = setUp(worlds);
  const watched = await watch();
  const reader = watched.body?.getReader();
  assert.ok(reader !== undefined);
  const read = reader.read();
  for (const host of ["a", "b", "c"]) hosts[host] = broken;
  await assert.rejects(post(), TransportError);
  for (const host of ["a", "b", "c"]) hosts[host] = ok;
  await assert.rejects(read, /did not answer a request/);
  assert.equal((await post()).status, 200);
  transport.close();
});

Deno.test("createTransport() ends the watches of an apiserver that restarted before its outage was noticed", async () => {
  let process = "first";
  const { watch, hosts, time, transport } = setUp({});
  for (const host of ["a", "b", "c"]) {
    hosts[host] = (url) =>
      new Response(url.includes("watch") ? new ReadableStream({}) : "ok", {
        headers: { [serverInstanceHeader]: process },
      });
  }
  const reader = (await watch()).body?.getReader();
  const read = reader?.read();
  await time.advance(limits.watchProbePeriodMs * 2 + 10);
  process = "second";
  await time.advance(limits.watchProbePeriodMs * 2 + 10);
  await assert.rejects(async () => await read, /was started again/);
  transport.close();
});

Deno.test("createTransport() keeps an idle watch on a healthy apiserver open, and closes it when the caller aborts", async () => {
  let feed: ReadableStreamDefaultController<Uint8Array> | undefined;
  const { watch, hosts, time, transport, sent } = setUp({});
  for (const host of ["a", "b", "c"]) {
    hosts[host] = (url) =>
      url.includes("watch")
        ? new Response(new ReadableStream<Uint8Array>({ start: (controller) => void (feed = controller) }))
        : new Response("ok");
  }
  const abort = new AbortController();
  const response = await watch(abort.signal);
  const reader = response.body?.getReader();
  await time.advance(30_000);
  feed?.enqueue(new Uint8Array([7]));
  assert.deepEqual((await reader?.read())?.value, new Uint8Array([7]));
  assert.ok(sent.length > 5, "probed while silent");
  const next = reader?.read().then(() => "data", () => "aborted");
  abort.abort();
  await settle();
  assert.equal(await next, "aborted");
  assert.equal(time.pending, 0, "no probe without a watch");
  transport.close();
});

Deno.test("createTransport() probes an idle watch's apiserver by PING every other period, and leaves one that stops answering", async () => {
  const silent: Responder = () => new Response(new ReadableStream({}));
  const { watch, pings, time, transport, sent, wakeUps } = setUp({ a: silent, b: silent, c: silent });
  let count = 0;
  pings.answer = () => time.timers.sleep(1).then(() => ++count > 0);
  const read = (await watch()).body?.getReader().read().then(() => "data", () => "failed");
  await time.advance(19 * limits.watchProbePeriodMs + 1);
  assert.deepEqual([count, wakeUps(), sent.length], [10, 10, 1]);
  pings.answer = (signal) => new Promise((_, reject) => signal.onabort = () => reject(signal.reason));
  await time.advance(limits.silentApiServerMs);
  assert.equal(await read, "failed");
  transport.close();
});

Deno.test("createTransport() does not wake up while its apiserver keeps responding, and notices in time when it stops", async () => {
  const { watch, get, hosts, time, transport, wakeUps } = setUp({});
  const respond: Responder = (url) => new Response(url.includes("watch") ? new ReadableStream({}) : "ok");
  for (const host of ["a", "b", "c"]) hosts[host] = respond;
  const read = (await watch()).body?.getReader().read().then(() => "data", () => "failed");
  for (let second = 0; second < 21; second++) {
    await time.advance(1_000);
    await get();
  }
  assert.equal(wakeUps(), 0);
  for (const host of ["a", "b", "c"]) hosts[host] = () => new Promise(() => {});
  await time.advance(limits.silentApiServerMs);
  assert.equal(await read, "failed");
  transport.close();
});

Deno.test("createTransport() counts requests by code, method and host, and times all but watches", async () => {
  const forbidden: Responder = () => new Response("no", { status: 403 });
  let answers = 0;
  const a: Responder = (url, init) => ++answers === 2 ? forbidden(url, init) : ok(url, init);
  const { get, post, watch, metrics, hosts } = setUp({ a, b: broken, c: broken });
  hosts.b = hosts.c = undefined as unknown as Responder;
  await get();
  await get();
  const stream = await watch();
  await stream.body?.cancel();
  hosts.a = broken;
  await assert.rejects(post());
  const samples = parseMetrics(metrics.text());
  const count = (code: string, method: string) =>
    samples.get("rest_client_requests_total")?.get(`code="${code}",host="a",method="${method}"`);
  assert.deepEqual([count("200", "GET"), count("403", "GET"), count("<error>", "POST")], [2, 1, 1]);
  const timed = samples.get("rest_client_request_duration_seconds_count");
  assert.equal(timed?.get('host="a",verb="GET"'), 2, "the watch has no latency");
});

Deno.test("createTransport() fails over from an unresponsive apiserver and closes that connection, even with no watch open", async () => {
  const { time, transport, hosts, sent, get, open } = setUp({ a: ok, b: ok, c: ok });
  await get();
  const [connection] = open;
  hosts[sent[0]?.slice(-1) ?? ""] = () => new Promise(() => {});
  let status = 0;
  get().then((response) => status = response.status, () => {});
  await time.advance(limits.silentApiServerMs);
  assert.deepEqual([status, connection && open.has(connection)], [200, false]);
  transport.close();
});

Deno.test("createTransport() in HTTP/2-only mode shares one connection between requests and watches up to the stream limit", async () => {
  const streaming: Responder = (url) => new Response(url.includes("watch") ? new ReadableStream() : "fine");
  const { get, watch, transport, open, clients } = setUp({ a: streaming, b: streaming, c: streaming }, 1, "only");
  await get();
  const watches: Response[] = [];
  for (let i = 0; i < limits.streamsPerWatchClient; i++) watches.push(await watch());
  assert.equal(clients(), 1);
  watches.push(await watch());
  assert.equal(clients(), 2);
  for (const { body } of watches) await body?.cancel();
  await get();
  assert.deepEqual([clients(), open.size], [2, 1]);
  transport.close();
  assert.equal(open.size, 0);
});

Deno.test("createTransport() adds its token only to a call without an Authorization header, as client-go does", async () => {
  const echo: Responder = (_, { headers }) => new Response(new Headers(headers).get("authorization"));
  const { transport } = setUp({ a: echo }, 1, true, "own");
  const sent = async (headers: Record<string, string>) =>
    await (await transport("/", { method: "GET", headers })).text();
  assert.equal(await sent({}), "Bearer own");
  for (const name of ["authorization", "Authorization"]) assert.equal(await sent({ [name]: "Bearer x" }), "Bearer x");
  transport.close();
});

Deno.test("createTransport() leaves an apiserver without a quorum after a slow request, but only for one that has it", async () => {
  const withoutQuorum: Responder = (url) =>
    url.endsWith("/livez") ? new Response("", { status: 500 }) : new Promise(() => {});
  const { time, hosts, get, sent, transport } = setUp({ a: withoutQuorum, b: withoutQuorum, c: withoutQuorum });
  let status: number | undefined;
  get().then((response) => status = response.status, () => {});
  await settle();
  const first = sent[0]?.slice(-1);
  await time.advance(limits.watchProbePeriodMs);
  assert.deepEqual([status, sent.length], [undefined, 4], "the request stays, after a probe of each apiserver");

  for (const host of Object.keys(hosts)) if (host !== first) hosts[host] = () => new Response("ok");
  const second = get();
  await settle();
  await time.advance(limits.watchProbePeriodMs);
  assert.deepEqual([status, (await second).status], [200, 200]);
  transport.close();
});

function hedgedPut({ transport }: ReturnType<typeof setUp>): Promise<Response> {
  return createHedgingTransport(transport, 500)("/lease", { method: "PUT", headers: {} });
}

Deno.test("a hedged request passes two silent apiservers, and takes later requests and the watches with it", async () => {
  const respond: Responder = (url) => new Response(url.includes("watch") ? new ReadableStream({}) : "ok");
  const world = setUp({ a: respond, b: respond, c: respond });
  const { time, hosts, sent } = world;
  const read = (await world.watch()).body?.getReader().read().then(() => "data", () => "failed");
  const [first = "", second = "", third = ""] = "abcabc".slice("abc".indexOf(sent[0]?.at(-1) ?? ""));
  hosts[first] = hosts[second] = () => new Promise(() => {});
  const put = hedgedPut(world);
  await time.advance(1_000);
  assert.equal((await put).status, 200);
  assert.equal(await read, "failed");
  await world.get();
  assert.deepEqual(sent.slice(1), [`PUT ${first}`, `PUT ${second}`, `PUT ${third}`, `GET ${third}`]);
  assert.equal(time.pending, 0);
});

Deno.test("a hedged request succeeds if every apiserver is slow, with at most three copies in flight", async () => {
  const world = setUp({});
  const signals: (AbortSignal | null | undefined)[] = [];
  const slow: Responder = async (url, { signal }) => {
    if (!url.endsWith("/lease")) return new Response("ok");
    signals.push(signal);
    assert.ok(signals.filter((each) => !each?.aborted).length <= 4);
    await world.time.timers.sleep(2_900);
    return new Response("ok");
  };
  Object.assign(world.hosts, { a: slow, b: slow, c: slow });
  const put = hedgedPut(world);
  await world.time.advance(2_900);
  assert.equal((await put).status, 200);
  assert.deepEqual(signals.map((each) => each?.aborted), [false, true, true, true, true, true]);
});

Deno.test("a hedged request passes a silent apiserver although a round trip takes longer than the wait for a copy", async () => {
  const world = setUp({});
  const respond: Responder = async () => {
    await (world.sent.length === 1 ? new Promise(() => {}) : world.time.timers.sleep(600));
    return new Response("ok");
  };
  Object.assign(world.hosts, { a: respond, b: respond, c: respond });
  let status = 0;
  const put = hedgedPut(world).then((response) => status = response.status);
  await world.time.advance(1_100);
  assert.equal(status, 200);
  await put;
});

Deno.test("a hedged request ignores the 503 of a copy, and times out as any other does", async () => {
  const world = setUp({});
  const respond: Responder = (url) =>
    world.sent.length === 1 ? new Promise(() => {}) : new Response("", { status: url.includes("livez") ? 200 : 503 });
  Object.assign(world.hosts, { a: respond, b: respond, c: respond });
  const failed = assert.rejects(hedgedPut(world), { name: "TransportError", outcome: "unknown" });
  await world.time.advance(limits.requestTimeoutMs);
  await failed;
  assert.equal(world.time.pending, 0);
});
