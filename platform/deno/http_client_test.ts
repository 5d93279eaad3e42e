import assert from "node:assert/strict";
import { LinkFaults } from "../faults/mod.ts";
import { createWorld } from "../sim/mod.ts";
import { createHttpClient } from "./http_client.ts";
import { createTestAuthority } from "./test_certificates.ts";

Deno.test("the HTTP client fails and cancels a streamed response body on abort, even if fetch() ignores the signal", async () => {
  const before = globalThis.fetch;
  let cancelled = false;
  const silent = new ReadableStream<Uint8Array>({
    start: (sink) => sink.enqueue(new TextEncoder().encode("one")),
    cancel: () => void (cancelled = true),
  });
  globalThis.fetch = () => Promise.resolve(new Response(silent));
  const client = createHttpClient({});
  const stop = new AbortController();
  try {
    const { body } = await client.fetch("http://one/watch", { signal: stop.signal });
    const reader = body?.getReader();
    const first = await reader?.read();
    assert.equal(new TextDecoder().decode(first?.value), "one");
    const second = reader?.read();
    stop.abort(new Error("enough"));
    await assert.rejects(async () => await second, /The response broke off: Error: enough/);
    assert.ok(cancelled, "the connection is given back");
  } finally {
    globalThis.fetch = before;
    client.close();
  }
});

Deno.test("the HTTP client bypasses proxies for this machine's addresses", async () => {
  const asked: string[] = [];
  const quiet = { port: 0, onListen() {} };
  await using target = Deno.serve({ ...quiet, hostname: "127.0.0.5" }, () => new Response("target"));
  await using proxy = Deno.serve({ ...quiet, hostname: "127.0.0.1" }, ({ url }) => {
    asked.push(new URL(url).host);
    return new Response("proxy");
  });
  const names = ["HTTP_PROXY", "NO_PROXY", "no_proxy"];
  const before = names.map((name) => [name, Deno.env.get(name)] as const);
  Deno.env.set("HTTP_PROXY", `http://127.0.0.1:${proxy.addr.port}`);
  Deno.env.set("NO_PROXY", "localhost,127.0.0.1");
  const answer = async (url: string) => {
    const client = createHttpClient({});
    try {
      return await (await client.fetch(url)).text();
    } finally {
      client.close();
    }
  };
  try {
    assert.equal(await answer(`http://127.0.0.5:${target.addr.port}/`), "target");
    // Only the proxy hears this name; nobody else could answer.
    assert.equal(await answer("http://a.name.invalid/"), "proxy");
    assert.deepEqual(asked, ["a.name.invalid"]);
    assert.equal(Deno.env.get("NO_PROXY"), "localhost,127.0.0.1", "what programs started from here get is not changed");
  } finally {
    for (const [name, value] of before) value === undefined ? Deno.env.delete(name) : Deno.env.set(name, value);
  }
});

Deno.test("the first requests of an HTTP/2-only client share one connection, and all report notSent if it is refused", async () => {
  const tls = await (await createTestAuthority("test")).issue("server", { names: ["127.0.0.1"] });
  const server = Deno.serve(
    { ...tls, hostname: "127.0.0.1", port: 0, onListen() {} },
    (_, { remoteAddr }) => new Response(`${remoteAddr.port}`),
  );
  async function outcomes(): Promise<unknown[]> {
    const client = createHttpClient({ tls: { ca: tls.ca }, http2: "only" });
    const post = () => client.fetch(`https://127.0.0.1:${server.addr.port}`, { method: "POST", body: "x" });
    const all = await Promise.all(
      Array.from({ length: 30 }, () => post().then((it) => it.text(), (error) => error.notSent || error.message)),
    );
    client.close();
    return [...new Set(all)];
  }
  assert.match((await outcomes()).join(), /^\d+$/);
  await server.shutdown();
  assert.deepEqual(await outcomes(), [true]);
});

Deno.test("an HTTP/2-only client sends nothing to a server with the wrong CA or name", async () => {
  const ours = await createTestAuthority("ours");
  const other = await createTestAuthority("other");
  const misnamed = await ours.issue("server");
  for (const [hostname, tls] of [["127.0.0.2", misnamed], ["127.0.0.1", await other.issue("server")]] as const) {
    await using server = Deno.serve({ ...tls, hostname, port: 0, onListen() {} }, () => new Response());
    const client = createHttpClient({ tls: { ca: misnamed.ca }, http2: "only" });
    await assert.rejects(client.fetch(`https://${hostname}:${server.addr.port}`).finally(client.close), {
      notSent: true,
    });
  }
});

Deno.test("an upgrade over a cut link ends with its signal", async () => {
  const faults = new LinkFaults({ self: "a", nameOf: () => "b" }, createWorld({ seed: 1 }).host("a").platform);
  faults.set([{ from: "a", to: "b", cut: true, delayMs: 0, jitterMs: 0, lossRate: 0 }]);
  using listener = Deno.listen({ hostname: "127.0.0.1", port: 0 });
  const client = createHttpClient({}, faults);
  const deadline = new AbortController();
  const options = { method: "GET", headers: new Headers(), signal: deadline.signal };
  const upgraded = client.upgrade?.(`http://127.0.0.1:${listener.addr.port}/`, options);
  deadline.abort(new Error("too late"));
  await assert.rejects(async () => await upgraded, /too late/);
  client.close();
});
