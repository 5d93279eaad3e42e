import assert from "node:assert/strict";
import { connect, constants } from "node:http2";
import { fromUtf8, utf8 } from "../../base/bytes.ts";
import { GrpcClient, grpcHandler } from "../grpc/mod.ts";
import { createLog } from "../log.ts";
import { createTimers } from "./clock.ts";
import { createHttpClient } from "./http_client.ts";
import { dialHttp2, runHttp2OverWire, serveHttp2 } from "./http2_transport.ts";
import { createTestAuthority } from "./test_certificates.ts";
import { until } from "./test_wait.ts";
import { connectTls } from "./tls_client.ts";
import { nodeWire } from "./wire.ts";

const log = createLog({ component: "test", level: "error", now: () => 0, sink: () => {} });
const handler = grpcHandler(
  new Map([["/t.S/Echo", { kind: "unary", handle: (request: Uint8Array) => Promise.resolve(request) }]]),
  { timers: createTimers(), log },
);

Deno.test("serveHttp2() and dialHttp2() speak gRPC over mutual TLS, and reject clients without a certificate of the CA", async () => {
  const authority = await createTestAuthority("etcd-ca");
  const stranger = await createTestAuthority("another-ca");
  let subject = "";
  const server = await serveHttp2({
    address: "tcp:127.0.0.1:0",
    tls: await authority.issue("server"),
    onStream: (stream, fields, ended, peer) => {
      subject = peer?.commonName ?? "nobody";
      handler(stream, fields, ended, peer);
    },
  });
  const deps = { dial: dialHttp2, timers: createTimers() };
  const client = new GrpcClient({ address: server.address, tls: await authority.issue("root") }, deps);
  const large = new Uint8Array(1_500_000).fill(1);
  assert.deepEqual(await client.unary("/t.S/Echo", large, 5_000), large);
  assert.equal(subject, "root");
  const { cert, key } = await stranger.issue("root");
  for (const tls of [{ ca: authority.ca }, { ca: authority.ca, cert, key }]) {
    const refused = new GrpcClient({ address: server.address, tls }, deps);
    await assert.rejects(refused.unary("/t.S/Echo", utf8("x"), 5_000));
    refused.close();
  }
  client.close();
  await server.close();
});

Deno.test("serveHttp2() serves another implementation: node's HTTP/2 client, with trailers, a large body, and a reset", async () => {
  const server = await serveHttp2({
    address: "tcp:127.0.0.1:0",
    onStream: (stream) => {
      let bytes = 0;
      stream.onData = (data, ended) => {
        bytes += data.length;
        stream.taken(data.length);
        if (!ended) return;
        stream.sendHeaders([[":status", "200"], ["x-bytes", String(bytes)]]);
        stream.sendData(new Uint8Array(700_000));
        stream.sendTrailers([["grpc-status", "0"]]);
      };
    },
  });
  const session = connect(server.address.replace("tcp:", "http://"));
  const reset = session.request({ ":method": "POST", ":path": "/" });
  reset.on("error", () => {});
  reset.close(constants.NGHTTP2_CANCEL);
  const stream = session.request({ ":method": "POST", ":path": "/" });
  const result = { length: 0, bytes: "", status: "" };
  stream.on("response", (headers) => void (result.bytes = String(headers["x-bytes"])));
  stream.on("trailers", (trailers) => void (result.status = String(trailers["grpc-status"])));
  stream.on("data", (chunk: Uint8Array) => void (result.length += chunk.length));
  stream.end(new Uint8Array(500_000));
  await new Promise((resolve) => stream.on("close", resolve));
  assert.deepEqual(result, { length: 700_000, bytes: "500000", status: "0" });
  await new Promise<void>((resolve) => session.close(resolve));
  await server.close();
});

Deno.test("a failed HTTP/2 dial to a closed port reports that no request was sent", async () => {
  await assert.rejects(dialHttp2("tcp:127.0.0.1:1", {}), { name: "NetworkError", notSent: true });
});

Deno.test("serveHttp2() answers plain requests beside gRPC, over HTTP/2 and HTTP/1.1, with or without ALPN", async () => {
  const authority = await createTestAuthority("ca");
  const server = await serveHttp2({
    address: "tcp:127.0.0.1:0",
    tls: await authority.issue("server"),
    onStream: handler,
    onRequest: async ({ method, url }) => new Response(`${method} ${new URL(url).search}`),
  });
  const tls = await authority.issue("root");
  const port = Number(server.address.split(":").at(-1));
  for (const http2 of [true, false]) {
    const client = createHttpClient({ tls, http2 });
    assert.equal(await (await client.fetch(`https://127.0.0.1:${port}/health?a`)).text(), "GET ?a");
    client.close();
  }
  const dialWithoutAlpn = async () => nodeWire((await connectTls({ host: "127.0.0.1", port, tls })).socket);
  const exchanges = {
    "GET /?b HTTP/1.0\r\n\r\n": /^HTTP\/1.1 200 OK\r\n.*\r\n\r\nGET \?b$/s,
    "HEAD / HTTP/1.1\r\nHost: a\r\n\r\n": /^HTTP\/1.1 200 .*\r\n\r\n$/s,
    "nonsense\r\n\r\n": /^HTTP\/1.1 400 /,
  };
  for (const [request, expected] of Object.entries(exchanges)) {
    const wire = await dialWithoutAlpn();
    let response = "";
    const ended = new Promise((resolve) => wire.start((chunk) => response += fromUtf8(chunk), resolve));
    for (const part of [request.slice(0, -1), "\n"]) await wire.write(utf8(part));
    await ended;
    wire.destroy();
    assert.match(response, expected);
  }
  const dial = async () => runHttp2OverWire(await dialWithoutAlpn(), { role: "client" });
  const grpc = new GrpcClient({ address: server.address }, { dial, timers: createTimers() });
  assert.deepEqual(await grpc.unary("/t.S/Echo", utf8("x"), 5_000), utf8("x"));
  grpc.close();
  await server.close();
});

Deno.test("serveHttp2() serves a connection only once it is admitted, closes a refused one, and reports each end", async () => {
  const authority = await createTestAuthority("ca");
  const waiting: { verdict: PromiseWithResolvers<void>; closed: Promise<void> }[] = [];
  const server = await serveHttp2({
    address: "tcp:127.0.0.1:0",
    tls: await authority.issue("server"),
    onStream: handler,
    admit(closed) {
      const verdict = Promise.withResolvers<void>();
      waiting.push({ verdict, closed });
      return verdict.promise;
    },
  });
  const tls = await authority.issue("root");
  const large = new Uint8Array(1_500_000).fill(1);
  for (const outcome of ["admitted", "refused", "still waiting when the server closes"]) {
    const client = new GrpcClient({ address: server.address, tls }, { dial: dialHttp2, timers: createTimers() });
    const response = client.unary("/t.S/Echo", large, 30_000).catch(() => null);
    await until(() => waiting.length > 0);
    const { verdict, closed } = waiting.pop() ?? assert.fail();
    if (outcome === "admitted") verdict.resolve();
    else if (outcome === "refused") verdict.reject(new Error("refused"));
    else await server.close();
    assert.deepEqual(await response, outcome === "admitted" ? large : null);
    client.close();
    await closed;
  }
});
