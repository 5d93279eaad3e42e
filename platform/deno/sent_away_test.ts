import { rejects, strictEqual as equal } from "node:assert/strict";
import type { Http2Connection, Http2Stream } from "../http2/mod.ts";
import { runHttp2OverWire } from "./http2_transport.ts";
import { createHttpClient } from "./http_client.ts";
import { createTestAuthority } from "./test_certificates.ts";
import { listenTls, takeFlowControl } from "./tls_server.ts";
import { nodeWire } from "./wire.ts";

/** A write over Deno's fetch to a server that goes away: these pin the words by which Deno tells what became of it. */

const authority = await createTestAuthority("ca");
const tls = await authority.issue("server");

/** @param sendsAway so many connections hear GOAWAY at once @returns the status */
async function post(sendsAway: number, onStream: (stream: Http2Stream, on: Http2Connection) => void): Promise<number> {
  const gone: Promise<unknown>[] = [];
  const connections: Http2Connection[] = [];
  const server = await listenTls({
    host: "127.0.0.1",
    port: 0,
    tls,
    clientCertificates: "none",
    alpn: ["h2"],
    onConnection(socket) {
      takeFlowControl(socket);
      gone.push(new Promise((resolve) => socket.once("close", resolve)));
      const connection: Http2Connection = runHttp2OverWire(nodeWire(socket), {
        role: "server",
        onStream: (stream) => onStream(stream, connection),
      });
      if (connections.push(connection) <= sendsAway) connection.announceEnd();
    },
  });
  const client = createHttpClient({ tls: { ca: authority.ca }, direct: true });
  try {
    const response = await client.fetch(`https://127.0.0.1:${server.port}/`, { method: "POST", body: "once" });
    await response.body?.cancel();
    return response.status;
  } finally {
    client.close();
    server.close();
    for (const connection of connections) connection.close();
    await Promise.all(gone);
  }
}

const answer = (stream: Http2Stream) => stream.sendHeaders([[":status", "204"]], true);

Deno.test("a POST that the HTTP/2 server refused unprocessed is retried, and finally fails as not sent", async () => {
  equal(await post(2, answer), 204); // fetch alone tries twice
  await rejects(post(Infinity, answer), { notSent: true });
});

Deno.test("a POST that the server received before it closed the connection fails without a retry", async () => {
  let seen = 0;
  function leave(_: Http2Stream, connection: Http2Connection): void {
    seen++;
    connection.close();
  }
  await rejects(post(0, leave), { notSent: false });
  equal(seen, 1);
});
