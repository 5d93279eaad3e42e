import { deepStrictEqual as deepEqual, match, ok, strictEqual as equal } from "node:assert/strict";
import { decodeReply, encodeWrite, maxStreamedWrites, writeStreamPath } from "../../api/write_stream.ts";
import { utf8 } from "../../base/bytes.ts";
import { FramesResponse } from "../../platform/frames_response.ts";
import { recordingConnection } from "../../platform/testing.ts";
import { limits } from "../limits.ts";
import { admin, type CallOptions, settle, start, type TestServer } from "../testing.ts";

const configMaps = "/api/v1/namespaces/default/configmaps";

async function openStream(api: TestServer, options: CallOptions = {}) {
  const response = await api.raw("GET", writeStreamPath, options);
  ok(response instanceof FramesResponse);
  const connection = recordingConnection();
  response.accept(connection);
  function send(name: string, { method = "POST", path = configMaps, ignoresResult = true } = {}): void {
    const body = utf8(JSON.stringify({ metadata: { name }, unknown: 1 }));
    connection.onFrame(encodeWrite({ method, path, contentType: "application/json", accept: "", ignoresResult, body }));
  }
  async function responses() {
    await settle();
    return connection.sent.splice(0).map(decodeReply).sort((a, b) => a.number - b.number).map((it) => it.response);
  }
  const statuses = async () => (await responses()).map((it) => typeof it === "object" ? it?.status ?? null : it);
  return { connection, send, responses, statuses };
}

Deno.test("an API write multiplexed with others on one connection gets only a status code, or the full body on request or error", async () => {
  await using api = await start();
  const { send, responses } = await openStream(api);
  send("a");
  send("b", { ignoresResult: false });
  send("NOT VALID");
  const [minimal, whole, failed] = await responses();
  equal(minimal, 201);
  ok(typeof whole === "object" && typeof failed === "object");
  match(String(whole?.warnings), /unknown field/);
  equal(failed?.status, 422);
});

Deno.test("multiplexed API writes need authentication, and each is authorized for the caller or the impersonated user", async () => {
  await using api = await start();
  equal((await api.get(writeStreamPath, { as: null })).code, 401);
  for (const options of [{ as: { commonName: "a", organizations: [] } }, { headers: { "impersonate-user": "a" } }]) {
    const { send, statuses } = await openStream(api, options);
    send("a");
    deepEqual(await statuses(), [403]);
  }
});

Deno.test("a connection for multiplexed API writes rejects malformed requests, and any that is not a write of one object", async () => {
  await using api = await start();
  const { connection, send, statuses } = await openStream(api);
  for (const method of ["GET", "DELETE"]) send("a", { method });
  for (const path of [writeStreamPath, "/apis/a.example/v1/as", "/api/v1/nodes/a/proxy/"]) send("a", { path });
  deepEqual(await statuses(), [421, 421, 421, 421, 421]);
  send("a", { method: "NO METHOD" });
  connection.onFrame(utf8("{"));
  send("valid");
  deepEqual(await statuses(), [421, 421, 201]);
});

Deno.test("a multiplexed write connection over its limits finishes in-flight writes, skips the rest and closes", async () => {
  await using api = await start();
  const busy = await openStream(api);
  for (let i = 0; i < maxStreamedWrites + 2; i++) busy.send(`n${i}`);
  deepEqual(await busy.statuses(), [...Array(maxStreamedWrites).fill(201), null]);
  const unread = await openStream(api);
  unread.connection.bufferedBytes = limits.writeStreamUnreadBytes + 1;
  unread.send("unread");
  deepEqual(await unread.statuses(), [null]);
  ok(busy.connection.isClosed && unread.connection.isClosed);
  equal((await api.get(configMaps)).body.items.length, maxStreamedWrites);
});

Deno.test("a stopping apiserver finishes in-flight multiplexed writes, reports later ones as unprocessed and disconnects", async () => {
  await using api = await start();
  const { connection, send, statuses } = await openStream(api);
  send("before");
  await api.server.stop();
  send("after");
  deepEqual([await statuses(), connection.isClosed], [[201, null], true]);
});

Deno.test("a user with too many multiplexed write connections has the oldest closed, and other users' stay open", async () => {
  await using api = await start();
  const other = await openStream(api);
  const open = () => openStream(api, { as: { commonName: "a", organizations: [] } });
  const streams = await Promise.all(Array.from({ length: limits.writeStreams + 1 }, open));
  equal(streams.findIndex(({ connection }) => !connection.isClosed), streams.length - limits.writeStreamsPerUser);
  ok(!other.connection.isClosed);
});

Deno.test("API writes on a long-lived multiplexed connection get 401 once its client certificate has expired", async () => {
  await using api = await start();
  const { send, statuses } = await openStream(api, { as: { ...admin, expiresAtMs: api.time.clock.now() + 1_000 } });
  send("before");
  deepEqual(await statuses(), [201]);
  await api.time.advance(2_000);
  send("after");
  deepEqual(await statuses(), [401]);
});
