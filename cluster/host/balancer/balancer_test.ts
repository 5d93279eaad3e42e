import assert from "node:assert/strict";
import { must } from "../../../base/assert.ts";
import { until } from "../../../platform/deno/test_wait.ts";
import { createDenoPlatform } from "../../../platform/deno/mod.ts";
import type { HttpListener, Platform, TlsIdentity } from "../../../platform/mod.ts";
import { idleProbeSlowdown } from "./backends.ts";
import { startBalancer } from "./balancer.ts";
import { pickPort } from "../network/free_ports.ts";
import { createAuthority } from "../authority/mod.ts";

const timers = { healthPeriodMs: 10, healthTimeoutMs: 500 };

/** A backend whose /readyz and /livez do what `health` says and whose /watch sends a line whenever `say` is called. */
async function watchedBackend(platform: Platform, tls: TlsIdentity) {
  const health = { answer: (_path: string): Promise<Response> => Promise.resolve(new Response("ok")) };
  let sink: ReadableStreamDefaultController<Uint8Array<ArrayBuffer>> | undefined;
  const listener = await platform.network.http.serve({
    address: "tcp:127.0.0.1:0",
    tls: { ...tls, clientCertificates: true },
    handler: (request) => {
      const { pathname } = new URL(request.url);
      if (pathname === "/readyz" || pathname === "/livez") return health.answer(pathname);
      return Promise.resolve(new Response(new ReadableStream({ start: (controller) => void (sink = controller) })));
    },
  });
  const say = (line: string) => sink?.enqueue(new TextEncoder().encode(line));
  return { listener, health, say, address: `tcp:127.0.0.1:${new URL(listener.url).port}` };
}

Deno.test("startBalancer() keeps connections to a slow or unready apiserver, and closes them when it stops responding", async () => {
  const platform = createDenoPlatform({ component: "test", logSink: () => {} });
  const authority = await createAuthority("test-ca");
  const server = await authority.issue({ commonName: "server", names: ["127.0.0.1"], usage: "server" });
  const watched = await watchedBackend(platform, { ...server, ca: authority.cert });
  const other = await watchedBackend(platform, { ...server, ca: authority.cert });
  const port = pickPort();
  // Clock and timers of the balancer alone; the network is real.
  const time = { now: 0 };
  const changes: string[] = [];
  const waiting: { match: string; resolve: () => void }[] = [];
  const log = {
    ...platform.log,
    info: (message: string, fields?: Readonly<Record<string, unknown>>) => note(message, fields),
    warn: (message: string, fields?: Readonly<Record<string, unknown>>) => note(message, fields),
  };
  function note(message: string, fields: Readonly<Record<string, unknown>> = {}): void {
    changes.push(`${message} ${fields["address"]}`);
    for (const each of waiting) if (changes.includes(each.match)) each.resolve();
  }
  const told = (message: string, backend: { address: string }): Promise<void> =>
    new Promise((resolve) => {
      const match = `${message} ${backend.address}`;
      if (changes.includes(match)) resolve();
      else waiting.push({ match, resolve });
    });
  const balancer = startBalancer({
    listen: [`tcp:127.0.0.1:${port}`],
    backends: [watched, other].map(({ listener, address }) => ({ url: listener.url, address })),
    ca: authority.cert,
    timers,
  }, { ...platform, log, clock: { ...platform.clock, monotonic: () => time.now } });
  await balancer.ready;
  const http = platform.network.http.client({ tls: { ca: authority.cert }, http2: false });
  const response = await http.fetch(`https://127.0.0.1:${port}/watch`);
  const reader = response.body?.getReader();
  assert.ok(reader !== undefined);
  const read = async () => new TextDecoder().decode((await reader.read()).value);

  watched.health.answer = () => Promise.resolve(new Response("not ready", { status: 503 }));
  await told("apiserver is not healthy", watched);
  watched.say("still here\n");
  assert.equal(await read(), "still here\n", "503 is no reason to end a watch");

  // Answers no probe any more, but time stands still: slow, not yet silent.
  const held: (() => void)[] = [];
  const hang = Promise.withResolvers<void>();
  watched.health.answer = () => {
    hang.resolve();
    return new Promise((resolve) => held.push(() => resolve(new Response("late"))));
  };
  await hang.promise;
  watched.say("busy\n");
  assert.equal(await read(), "busy\n");
  time.now += 2 * timers.healthTimeoutMs;
  await told("apiserver is silent: its connections are cut", watched);
  await assert.rejects(reader.read());

  for (const answer of held) answer();
  http.close();
  await balancer.stop();
  await watched.listener.close();
  await other.listener.close();
});

Deno.test("startBalancer() passes TLS through, spreads connections, and survives the death of a backend", async () => {
  const platform = createDenoPlatform({ component: "test", logSink: () => {} });
  const authority = await createAuthority("test-ca");
  const server = await authority.issue({ commonName: "server", names: ["127.0.0.1"], usage: "server" });
  const client = await authority.issue({ commonName: "me", organizations: ["team"], usage: "client" });
  const serve = (name: string): Promise<HttpListener> =>
    platform.network.http.serve({
      address: "tcp:127.0.0.1:0",
      tls: { ...server, ca: authority.cert, clientCertificates: true },
      handler: (request, context) =>
        new Response(new URL(request.url).pathname === "/readyz" ? "ok" : `${name} sees ${context.peer?.commonName}`),
    });
  const backends = [await serve("a"), await serve("b")];
  const port = (url: string) => Number(new URL(url).port);
  const balancerPort = pickPort();
  const balancer = startBalancer({
    listen: [`tcp:127.0.0.1:${balancerPort}`],
    backends: backends.map(({ url }) => ({ url, address: `tcp:127.0.0.1:${port(url)}` })),
    ca: authority.cert,
    holdMs: 50,
    timers,
  }, platform);
  await balancer.ready;
  /** A client of its own for each request: a new connection each time. */
  const ask = async () => {
    const http = platform.network.http.client({ tls: { ca: authority.cert, ...client }, http2: false });
    try {
      const response = await http.fetch(`https://127.0.0.1:${balancerPort}/who`);
      return await response.text();
    } finally {
      http.close();
    }
  };
  const answers = new Set([await ask(), await ask(), await ask(), await ask()]);
  assert.deepEqual([...answers].sort(), ["a sees me", "b sees me"], "both backends, with the client's own certificate");

  await backends[0]?.close();
  for (let i = 0; i < 6; i++) assert.equal(await ask(), "b sees me", "the dead backend is never chosen in vain");

  await backends[1]?.close();
  await assert.rejects(ask(), "nobody is left");
  await balancer.stop();
});

Deno.test("startBalancer() retries a client's connection on the next backend if the first closes without sending data", async () => {
  const platform = createDenoPlatform({ component: "test", logSink: () => {} });
  const authority = await createAuthority("test-ca");
  const server = await authority.issue({ commonName: "server", names: ["127.0.0.1"], usage: "server" });
  const serving = await watchedBackend(platform, { ...server, ca: authority.cert });
  let hungUp = 0;
  /** This happens to a client that was in a server's accept queue when it stopped, right after a successful probe. */
  const leaving = async (listens: boolean) => {
    const listener = await platform.network.streams.listen("tcp:127.0.0.1:0", {}, async (connection) => {
      if (listens) await connection.read(new Uint8Array(16));
      hungUp++;
      connection.close();
    });
    return { listener, address: listener.address, url: serving.listener.url };
  };
  const gone = [await leaving(false), await leaving(true)];
  const port = pickPort();
  const balancer = startBalancer({
    listen: [`tcp:127.0.0.1:${port}`],
    backends: [...gone, { address: serving.address, url: serving.listener.url }],
    ca: authority.cert,
    holdMs: 0,
    timers: { healthPeriodMs: 60_000, healthTimeoutMs: 10_000 },
  }, platform);
  await balancer.ready;
  const ask = async () => {
    const http = platform.network.http.client({ tls: { ca: authority.cert }, http2: false });
    try {
      return await (await http.fetch(`https://127.0.0.1:${port}/readyz`)).text();
    } finally {
      http.close();
    }
  };
  try {
    assert.equal(await ask(), "ok");
    assert.equal(hungUp, 2);
    await serving.listener.close();
    await assert.rejects(ask(), "nobody is left");
    assert.equal(hungUp, 4, "each is tried once");
  } finally {
    await balancer.stop();
    for (const { listener } of [serving, ...gone]) await listener.close();
  }
});

Deno.test("startBalancer() keeps a client waiting and redials while its only backend is unreachable, even after a long stall", async () => {
  const platform = createDenoPlatform({ component: "test", logSink: () => {} });
  const authority = await createAuthority("test-ca");
  const server = await authority.issue({ commonName: "server", names: ["127.0.0.1"], usage: "server" });
  const { listener, address } = await watchedBackend(platform, { ...server, ca: authority.cert });
  let dials = 0;
  let now = 0;
  const { streams } = platform.network;
  const dial: typeof streams.dial = (...call) => {
    if (++dials > 2) return streams.dial(...call);
    if (dials === 2) now += 60_000;
    return Promise.reject(new Error("the dial timed out"));
  };
  const port = pickPort();
  const balancer = startBalancer({
    listen: [`tcp:127.0.0.1:${port}`],
    backends: [{ address, url: listener.url }],
    ca: authority.cert,
    timers,
  }, {
    ...platform,
    clock: { ...platform.clock, monotonic: () => now },
    network: { ...platform.network, streams: { ...streams, dial } },
  });
  await balancer.ready;
  const http = platform.network.http.client({ tls: { ca: authority.cert }, http2: false });
  try {
    assert.equal(await (await http.fetch(`https://127.0.0.1:${port}/readyz`)).text(), "ok");
  } finally {
    http.close();
    await balancer.stop();
    await listener.close();
  }
});

Deno.test("startBalancer() slows health probes while idle, and sends no new client to a backend that hung meanwhile", async () => {
  const platform = createDenoPlatform({ component: "test", logSink: () => {} });
  const authority = await createAuthority("test-ca");
  const server = await authority.issue({ commonName: "server", names: ["127.0.0.1"], usage: "server" });
  const hanging = await watchedBackend(platform, { ...server, ca: authority.cert });
  const serving = await watchedBackend(platform, { ...server, ca: authority.cert });
  const port = pickPort();
  const time = { now: 0 };
  const allResting = Promise.withResolvers<void>();
  let rests = 0;
  const schedule: Platform["timers"]["schedule"] = (delayMs, fire) => {
    if (delayMs !== idleProbeSlowdown * timers.healthPeriodMs) return platform.timers.schedule(delayMs, fire);
    if (++rests === 2) allResting.resolve();
    return { cancel() {} }; // The rest lasts until a client comes.
  };
  const dialled: string[] = [];
  const { streams } = platform.network;
  const dial: typeof streams.dial = (address, options) => {
    dialled.push(address);
    return streams.dial(address, options);
  };
  const balancer = startBalancer({
    listen: [`tcp:127.0.0.1:${port}`],
    backends: [hanging, serving].map(({ listener, address }) => ({ url: listener.url, address })),
    ca: authority.cert,
    timers: { ...timers, healthTimeoutMs: 60_000 },
  }, {
    ...platform,
    clock: { ...platform.clock, monotonic: () => time.now },
    timers: { ...platform.timers, schedule },
    network: { ...platform.network, streams: { ...streams, dial } },
  });
  await balancer.ready;
  time.now += 2 * idleProbeSlowdown * timers.healthPeriodMs;
  await allResting.promise;

  const late = Promise.withResolvers<Response>();
  hanging.health.answer = () => late.promise;
  const clients = [1, 2].map(() => platform.network.http.client({ tls: { ca: authority.cert }, http2: false }));
  try {
    await Promise.all(
      clients.map(async (each) => await (await each.fetch(`https://127.0.0.1:${port}/`)).body?.cancel()),
    );
    assert.deepEqual(dialled, [serving.address, serving.address]);
    assert.equal(rests, 2, "it probes often again");
  } finally {
    late.resolve(new Response("late"));
    for (const each of clients) each.close();
    await balancer.stop();
    for (const { listener } of [hanging, serving]) await listener.close();
  }
});

/** Starts a balancer over backends with these health endpoints. Returns a function that requests on a new connection. */
async function startPair(answers: ((path: string) => Promise<Response>)[], stack: AsyncDisposableStack) {
  const platform = createDenoPlatform({ component: "test", logSink: () => {} });
  const authority = await createAuthority("test-ca");
  const server = await authority.issue({ commonName: "server", names: ["127.0.0.1"], usage: "server" });
  const backends = await Promise.all(answers.map(() => watchedBackend(platform, { ...server, ca: authority.cert })));
  for (const [i, { health, listener }] of backends.entries()) {
    health.answer = (path) => must(answers[i], "an answer for each backend")(path);
    stack.defer(() => listener.close());
  }
  const port = pickPort();
  const balancer = startBalancer({
    listen: [`tcp:127.0.0.1:${port}`],
    backends: backends.map(({ listener, address }) => ({ url: listener.url, address })),
    ca: authority.cert,
    timers: { ...timers, healthTimeoutMs: 250 },
  }, platform);
  stack.defer(() => balancer.stop());
  await balancer.ready;
  return (path: string) => {
    const http = platform.network.http.client({ tls: { ca: authority.cert }, http2: false });
    stack.defer(() => http.close());
    return http.fetch(`https://127.0.0.1:${port}${path}`);
  };
}

Deno.test("startBalancer() closes the connections of an apiserver without a quorum once another one is ready", async () => {
  await using stack = new AsyncDisposableStack();
  let probes = 0;
  const noQuorum = () => {
    probes++;
    return Promise.resolve(new Response("[-]etcd failed: reason withheld\n", { status: 500 }));
  };
  const answers = [noQuorum, noQuorum];
  const connect = await startPair(answers, stack);
  const ended: number[] = [];
  for (const i of [0, 1]) void (await connect("/watch")).text().catch(() => ended.push(i));
  // These probes take longer than two health timeouts.
  await until(() => probes > 150, { description: "many probes" });
  assert.deepEqual(ended, [], "clients have nowhere else to go");
  answers[1] = () => Promise.resolve(new Response("ok"));
  await until(() => ended.length > 0, { description: "the end of a watch" });
  assert.deepEqual(ended, [0]);
});

Deno.test("startBalancer() prefers an apiserver that waits for the store to one that does not respond at all", async () => {
  await using stack = new AsyncDisposableStack();
  const never = Promise.withResolvers<void>();
  const hang = () => never.promise.then(() => new Response("late"));
  const waiting = (path: string) => path === "/readyz" ? hang() : Promise.resolve(new Response("waiting"));
  const connect = await startPair([hang, waiting], stack);
  stack.defer(never.resolve);
  for (let i = 0; i < 4; i++) assert.equal(await (await connect("/livez")).text(), "waiting");
});
