import assert from "node:assert/strict";
import { encodeYaml } from "../api/codec/mod.ts";
import { mergeContext } from "./kubeconfig.ts";
import { type HttpClientOptions, NetworkError } from "../platform/mod.ts";
import { createNodePlatform } from "../platform/node/mod.ts";
import { VirtualTime } from "../platform/testing.ts";
import { openKubeconfig, readKubeconfig } from "./read_kubeconfig.ts";
import { createTransport } from "./transport.ts";

const one = { name: "one", server: "https://127.0.0.1:1", ca: "CA", cert: "CERT", key: "KEY" };
const two = { ...one, name: "two", server: "https://127.0.0.1:2/" };
const config = mergeContext(mergeContext(null, one), two);

Deno.test("readKubeconfig() returns the server and TLS credentials of the current context, or of the one requested", () => {
  const tls = { ca: "CA", cert: "CERT", key: "KEY" };
  assert.deepEqual(readKubeconfig(encodeYaml(config)), { endpoints: ["https://127.0.0.1:2"], tls, remote: true });
  assert.deepEqual(readKubeconfig(JSON.stringify(config), "one"), {
    endpoints: ["https://127.0.0.1:1"],
    tls,
    remote: true,
  });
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

/** Opens a transport whose plug-in prints `status(run)`, and whose server answers with `respond`. */
async function withPlugin(status: (run: number) => unknown, respond: (init?: RequestInit, cert?: string) => Response) {
  const time = new VirtualTime();
  const state = { now: 0, runs: 0 };
  const file = { ...config, users: [{ name: "two", user: { exec: { command: "plugin" } } }] };
  const access = await openKubeconfig({
    defaultPaths: () => ["config"],
    readFile: () => Promise.resolve(JSON.stringify(file)),
    resolve: (_, path) => path,
    run: () => Promise.resolve(JSON.stringify({ status: status(++state.runs) })),
    hasTerminal: () => true,
    now: () => state.now,
  });
  const client = ({ tls }: HttpClientOptions) => ({
    fetch: async (_: string, init?: RequestInit) => respond(init, tls?.cert),
    webSocket: () => Promise.reject(new Error("unused")),
    close() {},
  });
  const deps = { ...createNodePlatform({ component: "test" }), network: { http: { client } } };
  const transport = createTransport({ ...access, stallTimeoutMs: 1_000 }, { ...deps, timers: time });
  return { state, time, send: (method = "GET") => transport("/api", { method, headers: {} }) };
}

Deno.test("a plug-in that prompts runs again only when the server refuses its token", async () => {
  let valid = "Bearer 1";
  const { state, send } = await withPlugin(
    (run) => ({ token: `${run}` }),
    (init) => new Response("", { status: new Headers(init?.headers).get("authorization") === valid ? 200 : 401 }),
  );
  state.now = 3_600_000;
  assert.deepEqual([(await send()).status, state.runs], [200, 1]);
  valid = "Bearer 2";
  assert.deepEqual([(await send()).status, state.runs], [200, 2]);
  valid = "none";
  assert.deepEqual([(await send()).status, state.runs], [401, 3]);
});

Deno.test("a plug-in's certificate is replaced when it expires", async () => {
  const expiry = (run: number) => new Date(run * 100_000).toISOString();
  const { state, send } = await withPlugin(
    (run) => ({ clientCertificateData: `cert ${run}`, clientKeyData: "key", expirationTimestamp: expiry(run) }),
    (_, cert) => new Response(cert),
  );
  assert.equal(await (await send()).text(), "cert 1");
  state.now = 100_000;
  assert.equal(await (await send()).text(), "cert 2");
});

Deno.test("a remote transport never repeats a write whose connection broke", async () => {
  let sent = 0;
  const { send } = await withPlugin(() => ({ token: "t" }), () => {
    sent++;
    throw new NetworkError("reset", { dropped: true });
  });
  await assert.rejects(send("POST"), { outcome: "unknown", message: /reset/ });
  assert.equal(sent, 1);
});

Deno.test("a remote transport sets no limit on a response that makes progress", async () => {
  const parts = 100;
  let sent = 0;
  async function pull(sink: ReadableStreamDefaultController): Promise<void> {
    await time.sleep(900);
    if (sent++ < parts) sink.enqueue(new Uint8Array(1));
    else sink.close();
  }
  const { send, time } = await withPlugin(() => ({ token: "t" }), (init) => {
    return new Response(
      new ReadableStream({ pull }).pipeThrough(new TransformStream(), {
        signal: init?.signal ?? new AbortController().signal,
      }),
    );
  });
  const response = send();
  for (let i = 0; i < 2 * parts; i++) await time.advance(900);
  assert.equal((await (await response).bytes()).length, parts);
});

Deno.test("an http:// server gets no credentials, and no plug-in is run or file read for it", async () => {
  const users = [
    { token: "t" },
    { tokenFile: "token" },
    { username: "u", password: "p" },
    { exec: { command: "plugin" } },
    { "auth-provider": { name: "oidc", config: { "id-token": "t" } } },
    {},
  ];
  for (const server of ["http://a:1", "HTTP://a:1", "a:1", "http://u:p@a:1"]) {
    for (const user of users) {
      const text = JSON.stringify({
        ...config,
        clusters: [{ name: "two", cluster: { server } }],
        users: [{ name: "two", user: { ...user, as: "jane" } }],
      });
      const overrides = { headers: { "impersonate-user": "jane" } };
      assert.deepEqual(readKubeconfig(text), { endpoints: ["http://a:1"], tls: {}, overrides, remote: true });
      const access = await openKubeconfig({
        defaultPaths: () => ["config"],
        readFile: (path) => Promise.resolve(path === "config" ? text : assert.fail(path)),
        resolve: (_, path) => path,
        run: () => assert.fail("the plug-in ran"),
        now: () => 0,
      });
      assert.deepEqual([access.token, await access.currentToken?.()], [undefined, undefined]);
    }
  }
});
