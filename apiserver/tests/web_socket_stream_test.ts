import assert from "node:assert/strict";
import { fromUtf8 } from "../../base/bytes.ts";
import { opcodes } from "../../platform/websocket/mod.ts";
import { TestWebSocketClient } from "../../platform/websocket/testing.ts";
import { type CallOptions, start, type TestServer } from "../testing.ts";

const maps = "/api/v1/namespaces/default/configmaps";

/** Asks for the path as a WebSocket; what the server says then is the client's to read. */
async function open(server: TestServer, path: string, protocols = "") {
  const client = new TestWebSocketClient();
  let headers = new Headers();
  const upgradeBytes: CallOptions["upgradeBytes"] = (given) => {
    headers = given;
    return { response: new Response(null), connection: client.connection };
  };
  const asked = { upgrade: "websocket", connection: "Upgrade", "sec-websocket-key": "dGhlIHNhbXBsZSBub25jZQ==" };
  const answer = await server.raw("GET", path, {
    headers: protocols === "" ? asked : { ...asked, "sec-websocket-protocol": protocols },
    upgradeBytes,
  });
  return { client, headers, answer };
}

Deno.test("a watch over a WebSocket sends each change as one text message, and ends with the client", async () => {
  await using server = await start();
  const { client, headers } = await open(server, `${maps}?watch=true&resourceVersion=0`);
  assert.equal(headers.get("sec-websocket-accept"), "s3pPLMBiTxaQ9kYGzzhZRbK+xOo=");
  await server.post(maps, { metadata: { name: "a" }, data: { word: "grün" } });
  await server.delete(`${maps}/a`);
  for (const type of ["ADDED", "DELETED"]) {
    const message = await client.next();
    assert.equal(message?.opcode, opcodes.text);
    const change = JSON.parse(fromUtf8(message.data));
    assert.deepEqual([change.type, change.object.data.word], [type, "grün"]);
  }
  client.say(Uint8Array.of(3, 232), opcodes.close);
  assert.equal((await client.next())?.opcode, opcodes.close);
});

Deno.test("a pod log over a WebSocket is sent as bytes, or as base64 on request", async () => {
  const kubelets = {
    fetch: () => Promise.resolve(new Response("one\ntwo\n")),
    webSocket: () => Promise.reject(new Error("not asked")),
    close() {},
  };
  await using server = await start({ kubelets });
  await server.post("/api/v1/nodes", { metadata: { name: "n1" } });
  await server.patch("/api/v1/nodes/n1/status", {
    status: {
      addresses: [{ type: "InternalIP", address: "127.0.0.1" }],
      daemonEndpoints: { kubeletEndpoint: { Port: 1 } },
    },
  });
  await server.post("/api/v1/namespaces/default/serviceaccounts", { metadata: { name: "default" } });
  const spec = { nodeName: "n1", containers: [{ name: "c", image: "i" }] };
  assert.equal((await server.post("/api/v1/namespaces/default/pods", { metadata: { name: "p" }, spec })).code, 201);
  const log = "/api/v1/namespaces/default/pods/p/log";
  const plain = await open(server, log);
  const message = await plain.client.next();
  assert.deepEqual([message?.opcode, fromUtf8(message?.data ?? new Uint8Array())], [opcodes.binary, "one\ntwo\n"]);
  assert.equal((await plain.client.next())?.opcode, opcodes.close, "it ends with the log");
  const base64 = await open(server, log, "base64.binary.k8s.io");
  assert.equal(base64.headers.get("sec-websocket-protocol"), "base64.binary.k8s.io");
  assert.equal(atob(fromUtf8((await base64.client.next())?.data ?? new Uint8Array())), "one\ntwo\n");
  assert.equal((await open(server, log, "chat")).answer.status, 400);
});

Deno.test("a watch refuses a WebSocket handshake without a key, or of another version", async () => {
  await using server = await start();
  for (const more of [{}, { "sec-websocket-key": "dGhlIHNhbXBsZSBub25jZQ==", "sec-websocket-version": "12" }]) {
    const { code } = await server.get(`${maps}?watch=true`, {
      headers: { upgrade: "websocket", connection: "Upgrade", ...more },
      upgradeBytes: () => assert.fail("the handshake is invalid"),
    });
    assert.equal(code, 400);
  }
});
