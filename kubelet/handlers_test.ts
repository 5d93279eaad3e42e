import assert from "node:assert/strict";
import { fromUtf8 } from "../base/bytes.ts";
import type { HTTPHeader } from "../api/gen/types.ts";
import { featuresOf } from "../api/versions/mod.ts";
import { callHttps, createDenoPlatform, http2 } from "../platform/deno/mod.ts";
import { createTestAuthority } from "../platform/deno/test_certificates.ts";
import { grpcHandler, type GrpcMethod } from "../platform/grpc/mod.ts";
import { type HandlerDeps, runHook, runProbe } from "./handlers.ts";
import { HollowRuntime } from "./runtime/hollow.ts";

const platform = createDenoPlatform({ component: "test", logLevel: "error" });
const { timers, network } = platform;
const runtime = new HollowRuntime({ podCidr: "127.0.9.0/24", nodeAddress: "127.0.0.1", startDelayMs: 0 }, platform);
const deps: HandlerDeps = {
  features: featuresOf({ kubernetesVersion: "1.34" }),
  timers,
  streams: network.streams,
  runtime,
  callHttps,
  dialHttp2: http2.dial,
};

interface Seen {
  readonly path: string;
  readonly headers: Headers;
}

/** A pod's server on the loopback, and what it was asked. */
async function withServer(
  options: { readonly tls: boolean },
  answer: (path: string) => Response,
  body: (
    probe: (path: string, httpHeaders?: HTTPHeader[]) => ReturnType<typeof runProbe>,
    seen: Seen[],
  ) => Promise<void>,
): Promise<void> {
  const seen: Seen[] = [];
  const authority = options.tls ? await createTestAuthority("a pod's own") : null;
  const issued = await authority?.issue("pod");
  const listener = await network.http.serve({
    address: "tcp:127.0.0.1:0",
    ...(issued === undefined ? {} : { tls: { ...issued, clientCertificates: false } }),
    handler(request) {
      const path = new URL(request.url).pathname;
      seen.push({ path, headers: new Headers(request.headers) });
      return answer(path);
    },
  });
  const port = Number(new URL(listener.url).port);
  const target = {
    containerId: "c",
    spec: { name: "c", ports: [{ name: "web", containerPort: port }] },
    podIP: "127.0.0.1",
  };
  try {
    await body((path, httpHeaders) => {
      const scheme = options.tls ? "HTTPS" : "HTTP";
      const httpGet = { path, port: "web", scheme, ...(httpHeaders === undefined ? {} : { httpHeaders }) };
      return runProbe({ httpGet }, target, 5000, deps);
    }, seen);
  } finally {
    await listener.close();
  }
}

Deno.test("runProbe() reports timeouts and refused connections with the same error text as the upstream kubelet", async () => {
  const listener = await network.http.serve({ address: "tcp:127.0.0.1:0", handler: () => new Promise(() => {}) });
  const port = Number(new URL(listener.url).port);
  const target = { containerId: "c", spec: { name: "c" }, podIP: "127.0.0.1" };
  const late = await runProbe({ httpGet: { port, path: "/a" } }, target, 50, deps);
  const url = `http://127.0.0.1:${port}/a`;
  assert.equal(late.output, `Get "${url}": context deadline exceeded (Client.Timeout exceeded while awaiting headers)`);
  await listener.close();
  const refused = `dial tcp 127.0.0.1:${port}: connect: connection refused`;
  assert.equal((await runProbe({ tcpSocket: { port } }, target, 5000, deps)).output, refused);
  assert.equal(
    (await runProbe({ httpGet: { port, path: "/a" } }, target, 5000, deps)).output,
    `Get "${url}": ${refused}`,
  );
});

Deno.test("runProbe() does not verify the server's certificate in an HTTPS probe", () =>
  withServer({ tls: true }, () => new Response("ok"), async (probe) => {
    assert.deepEqual(await probe("/healthz"), { ok: true, output: "" });
  }));

Deno.test("runProbe() sends the probe's Host and custom headers, and kube-probe as the default User-Agent", () =>
  withServer({ tls: false }, () => new Response("ok"), async (probe, seen) => {
    const first = await probe("healthz", [{ name: "Host", value: "shop.example" }, { name: "X-One", value: "1" }]);
    assert.deepEqual(first, { ok: true, output: "" });
    await probe("/", [{ name: "User-Agent", value: "mine" }]);
    const headers = seen.map((each) => ["host", "x-one", "user-agent", "accept"].map((name) => each.headers.get(name)));
    assert.deepEqual(headers[0], ["shop.example", "1", "kube-probe/1.34", "*/*"]);
    assert.equal(headers[1]?.[2], "mine");
    assert.equal(seen[0]?.path, "/healthz");
  }));

Deno.test("runProbe() follows up to 10 same-host redirects, and treats a redirect to another host as success", () => {
  const redirect = (location: string) => new Response(null, { status: 302, headers: { location } });
  const answers: Record<string, () => Response> = {
    "/sick": () => redirect("/bad"),
    "/bad": () => new Response("no", { status: 500 }),
    "/away": () => redirect("http://elsewhere.example/"),
    "/round": () => redirect("/round"),
  };
  return withServer({ tls: false }, (path) => answers[path]?.() ?? new Response("ok"), async (probe) => {
    assert.deepEqual(await probe("/sick"), { ok: false, output: "HTTP probe failed with statuscode: 500" });
    assert.equal((await probe("/away")).ok, true);
    assert.match((await probe("/round")).output, /stopped after 10 redirects/);
  });
});

Deno.test("runProbe() succeeds if a gRPC health check returns SERVING, and fails on NOT_SERVING", async () => {
  const status = (name: string): number => name === "" ? 1 : name === "sick" ? 2 : 3;
  const check: GrpcMethod = {
    kind: "unary",
    handle: async (request) => Uint8Array.of(0x08, status(fromUtf8(request.subarray(2)))),
  };
  const methods = new Map([["/grpc.health.v1.Health/Check", check]]);
  const listener = await http2.serve({ address: "tcp:127.0.0.1:0", onStream: grpcHandler(methods, platform) });
  const port = Number(listener.address.split(":").at(-1));
  const probe = (service: string) =>
    runProbe({ grpc: { port, service } }, { containerId: "c", spec: { name: "c" }, podIP: "127.0.0.1" }, 5000, deps);
  try {
    assert.deepEqual(await probe(""), { ok: true, output: "" });
    assert.equal((await probe("sick")).output, 'service unhealthy (responded with "NOT_SERVING")');
  } finally {
    await listener.close();
  }
});

Deno.test("runHook() treats even an HTTP 500 as success, and aborts a sleep hook when its container exits", async () => {
  const server = await network.http.serve({
    address: "tcp:127.0.0.1:0",
    handler: () => new Response("no", { status: 500 }),
  });
  const port = Number(new URL(server.url).port);
  const target = { containerId: "c", spec: { name: "c" }, podIP: "127.0.0.1" };
  const abort = new AbortController();
  assert.equal((await runHook({ httpGet: { port } }, target, { signal: abort.signal }, deps)).ok, true);
  await server.close();
  const endless = runHook({ sleep: { seconds: 3600 } }, target, { signal: abort.signal }, deps);
  abort.abort(new Error("it ended"));
  assert.deepEqual(await endless, { ok: false, output: "it ended" });
});

Deno.test("an HTTP probe accepts the malformed responses that Go's client accepts, and no others", async () => {
  const head = "HTTP/1.1 200 OK\r\n";
  const accepted = [
    "HTTP/1.1 200 OK\nContent-Length: 2\n\nok",
    "HTTP/1.1  200\r\n\r\n",
    ...["A: b\r\n c", "A : b", "Content-Length: 0\r\nContent-Length: 0", `A: ${"x".repeat(100_000)}`]
      .map((lines) => `${head}${lines}\r\n\r\n`),
  ];
  for (const response of [...accepted, "ok\n", `${head}no colon\r\n\r\n`, "HTTP/1.1 500 No\nA : b\n\n"]) {
    using listener = Deno.listen({ hostname: "127.0.0.1", port: 0 });
    const served = listener.accept().then(async (connection) => {
      await connection.read(new Uint8Array(4096));
      await new Blob([response]).stream().pipeTo(connection.writable);
    });
    const target = { containerId: "c", spec: { name: "c" }, podIP: "127.0.0.1" };
    const { ok } = await runProbe({ httpGet: { port: listener.addr.port } }, target, 30_000, deps);
    await served;
    assert.equal(ok, accepted.includes(response), response.slice(0, 60));
  }
});
