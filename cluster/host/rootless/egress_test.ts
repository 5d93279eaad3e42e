import assert from "node:assert/strict";
import { createDenoPlatform } from "../../../platform/deno/mod.ts";
import { NetworkError } from "../../../platform/mod.ts";
import { type OutboundClients, serveEgress, withEgress } from "./egress.ts";

const { network } = createDenoPlatform({ component: "test", logLevel: "error" });

/** Dials nobody: each request is given to `respond`. */
function clientsOf(
  respond: (url: string, body: unknown, signal?: AbortSignal | null) => Promise<Response>,
): OutboundClients {
  return {
    postHttps: ({ url, body, signal }) => respond(url, body, signal),
    http: {
      ...network.http,
      client: (options) => ({
        ...network.http.client(options),
        fetch: (url, init) => respond(url, init?.body, init?.signal),
      }),
    },
  };
}

Deno.test("withEgress() sends a rootless cluster's requests via the host for external addresses and closed loopback ports", async () => {
  const directory = await Deno.makeTempDir();
  const address = `unix:${directory}/egress.sock`;
  const started = Promise.withResolvers<void>();
  const cancelled = Promise.withResolvers<Response>();
  const host = clientsOf(async (url, body, signal) => {
    if (url.includes("broken")) throw new Error("no such host");
    if (!url.includes("slow")) return new Response(`host ${body}`, { status: 201 });
    signal?.addEventListener("abort", () => cancelled.resolve(new Response()));
    started.resolve();
    return await cancelled.promise;
  });
  const inside = clientsOf(async (url) => {
    if (url.endsWith(":2")) throw new NetworkError("refused", { notSent: true });
    return new Response("inside");
  });
  const listener = await serveEgress(address, host, network.frames);
  const isClusterAddress = (host: string) => host.startsWith("10.64.");
  const { postHttps, http } = withEgress(inside, { address, isClusterAddress }, network.frames);
  const cancel = new AbortController();
  const post = async (url: string, more = {}) =>
    await (await postHttps({ url, body: "ü", signal: cancel.signal, ...more })).text();
  try {
    assert.equal(await post("https://hook.example"), "host ü");
    assert.equal(await post("https://10.64.1.2"), "inside");
    assert.equal(await post("https://hook.default.svc", { via: { hostname: "10.64.1.2", port: 1 } }), "inside");
    assert.deepEqual([await post("https://127.0.0.1:1"), await post("https://localhost:2")], ["inside", "host ü"]);
    await assert.rejects(post("https://hook.default.svc:2", { via: { hostname: "127.0.0.1", port: 2 } }), /refused/);
    await assert.rejects(post("https://broken.example"), /no such host/);
    const response = await http.client({}).fetch("https://issuer.example", { method: "POST", body: "{}" });
    assert.deepEqual([response.status, await response.text()], [201, "host {}"]);
    assert.equal(await (await http.client({ direct: true }).fetch("https://192.0.2.1")).text(), "inside");
    const slow = post("https://slow.example");
    await started.promise;
    cancel.abort();
    await assert.rejects(slow, { name: "AbortError" });
    await cancelled.promise;
    const alone = withEgress(inside, { address: `${address}.none`, isClusterAddress }, network.frames);
    assert.equal(await (await alone.http.client({}).fetch("https://192.0.2.1")).text(), "inside");
  } finally {
    await listener.close();
    await Deno.remove(directory, { recursive: true });
  }
});
