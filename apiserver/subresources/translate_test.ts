import assert from "node:assert/strict";
import { concatBytes, fromUtf8, utf8 } from "../../base/bytes.ts";
import type { ByteConnection } from "../../platform/mod.ts";
import { byteTransport, SpdyConnection, type SpdyStream } from "../../platform/spdy/mod.ts";
import { opcodes, ServerWebSocket } from "../../platform/websocket/mod.ts";
import { TestWebSocketClient } from "../../platform/websocket/testing.ts";
import { bridgeWebSocketToSpdy } from "./translate.ts";

function connectedPair(): [ByteConnection, ByteConnection] {
  const pipe = () => {
    const { readable, writable } = new TransformStream<Uint8Array, Uint8Array>({}, {}, { highWaterMark: 100 });
    return { reader: readable.getReader(), writer: writable.getWriter() };
  };
  const there = pipe();
  const back = pipe();
  const end = (from: typeof there, to: typeof there): ByteConnection => ({
    remote: "test",
    async read(into) {
      const { value } = await from.reader.read();
      if (value !== undefined) into.set(value);
      return value?.length ?? null;
    },
    write: (bytes) => to.writer.write(bytes),
    closeWrite: () => to.writer.close(),
    close: () => void to.writer.close().catch(() => {}),
  });
  return [end(back, there), end(there, back)];
}

Deno.test("the WebSocket-to-SPDY bridge forwards stdin's EOF, and delivers all output sent before the kubelet closes", async () => {
  const [ours, theirs] = connectedPair();
  const streams = new Map<string | undefined, SpdyStream>();
  const opened = Promise.withResolvers<void>();
  const kubelet = new SpdyConnection(byteTransport(theirs, 1024), (stream) => {
    if (streams.set(stream.headers.get("streamtype"), stream).size === 3) opened.resolve();
    return true;
  });
  void kubelet.run();
  const client = new TestWebSocketClient();
  const done = bridgeWebSocketToSpdy(new ServerWebSocket(client.connection), ours, ["stdin", "stdout"]);
  client.say(concatBytes([Uint8Array.of(0), utf8("in")]));
  client.say(Uint8Array.of(255, 0));
  await opened.promise;
  assert.deepEqual([await streams.get("stdin")?.read(), await streams.get("stdin")?.read()], [utf8("in"), null]);
  await Promise.all(["a", "b", "c"].map((text) => streams.get("stdout")?.write(utf8(text))));
  await streams.get("error")?.write(utf8("status"));
  kubelet.close();
  await done;
  const messages: string[] = [];
  for (let next = await client.next(); next?.opcode === opcodes.binary; next = await client.next()) {
    messages.push(`${next.data[0]} ${fromUtf8(next.data.subarray(1))}`);
  }
  assert.deepEqual(messages.sort(), ["1 ", "1 a", "1 b", "1 c", "3 status"]);
});

Deno.test("the WebSocket-to-SPDY bridge sends a Failure status if the kubelet disconnects without sending a status", async () => {
  const [ours, theirs] = connectedPair();
  const kubelet = new SpdyConnection(byteTransport(theirs, 1024), () => true);
  void kubelet.run();
  const client = new TestWebSocketClient();
  const done = bridgeWebSocketToSpdy(new ServerWebSocket(client.connection), ours, ["stdout"]);
  await client.next();
  kubelet.close();
  await done;
  assert.match(fromUtf8((await client.next())?.data ?? new Uint8Array()), /"status":"Failure"/);
});
