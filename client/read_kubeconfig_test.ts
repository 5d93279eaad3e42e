import assert from "node:assert/strict";
import { encodeYaml } from "../api/codec/mod.ts";
import { mergeContext } from "./kubeconfig.ts";
import { createNodePlatform } from "../platform/node/mod.ts";
import { openKubeconfig, readKubeconfig } from "./read_kubeconfig.ts";
import { createTransport } from "./transport.ts";

const one = { name: "one", server: "https://127.0.0.1:1", ca: "CA", cert: "CERT", key: "KEY" };
const two = { ...one, name: "two", server: "https://127.0.0.1:2/" };
const config = mergeContext(mergeContext(null, one), two);

Deno.test("readKubeconfig() returns the server and TLS credentials of the current context, or of the one requested", () => {
  const tls = { ca: "CA", cert: "CERT", key: "KEY" };
  assert.deepEqual(readKubeconfig(encodeYaml(config)), { endpoints: ["https://127.0.0.1:2"], tls });
  assert.deepEqual(readKubeconfig(JSON.stringify(config), "one"), { endpoints: ["https://127.0.0.1:1"], tls });
});

Deno.test("readKubeconfig() reports missing entries, and how to include those in other files", () => {
  assert.throws(() => readKubeconfig("{}"), /no current context/);
  assert.throws(() => readKubeconfig(JSON.stringify(config), "three"), /no context "three"/);
  const elsewhere = {
    ...config,
    clusters: [{ name: "two", cluster: { server: "https://a", "certificate-authority": "ca.crt" } }],
  };
  assert.throws(() => readKubeconfig(JSON.stringify(elsewhere)), /kubectl config view --raw --flatten/);
});

Deno.test("readKubeconfig() refuses credentials that it cannot use, rather than connect without any", () => {
  for (const user of [{ exec: { command: "aws" } }, { "auth-provider": { name: "oidc" } }, { tokenFile: "/token" }]) {
    assert.throws(() => readKubeconfig(JSON.stringify({ ...config, users: [{ name: "two", user }] })), /not supported/);
  }
});

Deno.test("a client reuses the token of a kubeconfig's exec credential plugin, and sends a new one after it expires", async () => {
  let now = 0;
  let runs = 0;
  const file = { ...config, users: [{ name: "two", user: { exec: { command: "plugin" } } }] };
  const access = await openKubeconfig({
    defaultPaths: () => ["config"],
    readFile: () => Promise.resolve(JSON.stringify(file)),
    resolve: (_, path) => path,
    run: () => Promise.resolve(JSON.stringify({ status: { token: `token-${++runs}` } })),
    now: () => now,
  });
  const sent: (string | null)[] = [];
  function fetch(_: string, init?: RequestInit): Promise<Response> {
    sent.push(new Headers(init?.headers).get("authorization"));
    return Promise.resolve(new Response("{}"));
  }
  const client = () => ({ fetch, webSocket: () => Promise.reject(new Error("unused")), close() {} });
  const transport = createTransport(access, {
    ...createNodePlatform({ component: "test" }),
    network: { http: { client } },
  });
  for (now of [0, 1_000, 100_000]) await (await transport("/api", { method: "GET", headers: {} })).text();
  transport.close();
  assert.deepEqual(sent, ["Bearer token-1", "Bearer token-1", "Bearer token-2"]);
});
