import assert from "node:assert/strict";
import { fromUtf8, utf8 } from "../../base/bytes.ts";
import type { ByteConnection } from "../../platform/mod.ts";
import { opcodes, ServerWebSocket } from "../../platform/websocket/mod.ts";
import { TestWebSocketClient } from "../../platform/websocket/testing.ts";
import { forwardOverChannels } from "./port_forward.ts";

/** A pod that answers the first words with its own and hangs up. */
function podThatAnswers(answer: string): ByteConnection {
  const asked = Promise.withResolvers<void>();
  let sent = false;
  return {
    remote: "pod",
    async read(into) {
      await asked.promise;
      if (sent) return null;
      sent = true;
      into.set(utf8(answer));
      return answer.length;
    },
    write: async () => asked.resolve(),
    closeWrite: async () => {},
    close: () => {},
  };
}

Deno.test("port-forward closes the WebSocket when the pod closes its connection, even if the client is idle", async () => {
  const client = new TestWebSocketClient();
  const target = { name: "p", uid: "u", ip: "127.0.0.1", dial: () => Promise.resolve(podThatAnswers("hello")) };
  const done = forwardOverChannels(new ServerWebSocket(client.connection), [8080], false, target);
  client.say(Uint8Array.of(0, ...utf8("GET / HTTP/1.0\r\n\r\n")));
  const heard: string[] = [];
  for (let it = await client.next(); it !== null && it.opcode !== opcodes.close; it = await client.next()) {
    heard.push(`${it.data[0]} ${fromUtf8(it.data.subarray(1))}`);
  }
  assert.deepEqual(heard, ["0 \x90\x1f", "1 \x90\x1f", "0 hello"].map((text) => text.replace("\x90", "\uFFFD")));
  await done;
});
