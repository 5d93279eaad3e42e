import { deepStrictEqual as deepEqual } from "node:assert/strict";
import type { FrameConnection, HttpHandler } from "../mod.ts";
import { createNextTurn, withInProcessHttp } from "./in_process/mod.ts";
import { createDenoPlatform } from "./mod.ts";
import { createTestAuthority } from "./test_certificates.ts";
import { until } from "./test_wait.ts";

const { network } = createDenoPlatform({ component: "test", logSink: () => {} });
const authority = await createTestAuthority("ca");
const proxyAuthority = await createTestAuthority("proxy");
const serverTls = await authority.issue("server");
const clientTls = await authority.issue("client");

/** Moves JavaScript's clock past the end of the test certificates. The TLS library keeps the real time. */
function expireCertificates(): Disposable {
  const { now } = Date;
  Date.now = () => now() + 2 * 86_400_000;
  return { [Symbol.dispose]: () => void (Date.now = now) };
}

Deno.test("an HTTP handler sees no identity once the certificate of an open connection has expired", async () => {
  const http = withInProcessHttp(network.http, createNextTurn());
  const handler: HttpHandler = (_, { peer, proxyPeer }) => new Response((peer ?? proxyPeer)?.commonName ?? "nobody");
  const tls = { ...serverTls, clientCertificates: true, proxyCa: proxyAuthority.ca };
  const listener = await http.serve({ address: "tcp:127.0.0.1:0", tls, handler });
  const clients = [
    network.http.client({ tls: clientTls, http2: false }),
    network.http.client({ tls: clientTls, http2: "only" }),
    http.client({ tls: clientTls, http2: "only" }),
    network.http.client({ tls: { ...await proxyAuthority.issue("proxy"), ca: authority.ca }, http2: false }),
  ];
  const identities = () =>
    Promise.all(clients.map(async (each) => await (await each.fetch(`${listener.url}/`)).text()));
  try {
    deepEqual(await identities(), ["client", "client", "client", "proxy"]);
    using _ = expireCertificates();
    deepEqual(await identities(), ["nobody", "nobody", "nobody", "nobody"]);
  } finally {
    for (const client of clients) client.close();
    await listener.close();
  }
});

Deno.test("a TLS message server closes a connection whose client certificate has expired, without delivering its next message", async () => {
  const received: number[] = [];
  const accept = (connection: FrameConnection) => connection.onFrame = (frame) => received.push(...frame);
  const listener = await network.frames.listen("tcp:127.0.0.1:0", { tls: serverTls }, accept);
  try {
    const connection = await network.frames.dial(listener.address, { tls: clientTls });
    let isClosed = false;
    connection.onClose = () => isClosed = true;
    connection.send(Uint8Array.of(1));
    await until(() => received.length === 1);
    using _ = expireCertificates();
    connection.send(Uint8Array.of(2));
    await until(() => isClosed || received.length === 2);
    deepEqual(received, [1]);
  } finally {
    await listener.close();
  }
});
