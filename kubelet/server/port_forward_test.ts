import assert from "node:assert/strict";
import { fromUtf8, utf8 } from "../../base/bytes.ts";
import type { ByteConnection } from "../../platform/mod.ts";
import { opcodes, ServerWebSocket } from "../../platform/websocket/mod.ts";
import { TestWebSocketClient } from "../../platform/websocket/testing.ts";
import { SpdyConnection } from "../../platform/spdy/mod.ts";
import { maxForwardedPorts } from "../limits.ts";
import { forwardOverChannels, forwardOverSpdy, portsOf } from "./port_forward.ts";
import { connectedCarriers } from "./testing.ts";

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

const onlyPort80 = {
  name: "p",
  uid: "u",
  ip: "127.0.0.1",
  dial: (port: number) => port === 80 ? Promise.resolve(podThatAnswers("hello")) : Promise.reject(new Error("refused")),
};

Deno.test("port-forward over SPDY pairs streams by request ID, or else by their order", async () => {
  const [ours, theirs] = connectedCarriers();
  const done = forwardOverSpdy(ours, onlyPort80);
  const client = new SpdyConnection(theirs);
  void client.run();
  const open = (streamtype: string, headers: object) =>
    client.open(new Map(Object.entries({ streamtype, ...headers })));
  const refused = await open("error", { port: "81", requestid: "a" });
  const error = await open("error", { port: "80" });
  const data = await open("data", { port: "80" });
  await open("data", { port: "81", requestid: "a" });
  await data.write(utf8("hi"));
  await data.end();
  assert.deepEqual([await data.read(), await error.read()], [utf8("hello"), null]);
  assert.match(fromUtf8(await refused.read() ?? utf8("")), /port 81 .*connection refused/);
  client.close();
  await done;
});

Deno.test("port-forward over base64 channels gives each port its data and error channel", async () => {
  const client = new TestWebSocketClient();
  const done = forwardOverChannels(new ServerWebSocket(client.connection), [81, 80], true, onlyPort80);
  client.say(utf8(`2${btoa("hi")}`), opcodes.text);
  const received = ["", "", "", ""];
  for (let it = await client.next(); it?.opcode === opcodes.text; it = await client.next()) {
    const text = fromUtf8(it.data);
    received[Number(text[0])] += atob(text.slice(1));
  }
  assert.deepEqual(received.map((text) => text.slice(0, 7)), ["Q\0", "Q\0error", "P\0hello", "P\0"]);
  await done;
});

Deno.test("portsOf() accepts a limited number of decimal ports from 1 to 65535", () => {
  const most = new Array(maxForwardedPorts).fill("1");
  assert.deepEqual(portsOf(["1,65535", "80"]), [1, 65_535, 80]);
  assert.equal(portsOf(most)?.length, maxForwardedPorts);
  for (const bad of [[], ["0"], ["65536"], ["1,1e2"], [...most, "1"]]) assert.equal(portsOf(bad), null);
});
