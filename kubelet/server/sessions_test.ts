import assert from "node:assert/strict";
import { fromUtf8, utf8 } from "../../base/bytes.ts";
import type { RequestContext } from "../../platform/mod.ts";
import { opcodes } from "../../platform/websocket/mod.ts";
import { TestWebSocketClient } from "../../platform/websocket/testing.ts";
import { tunnelProtocol } from "./port_forward.ts";
import { openPortForward, openSession } from "./sessions.ts";

const timers = { schedule: () => ({ cancel() {} }), sleep: () => Promise.resolve() };
const streams = { stdin: true, stdout: true, stderr: false, tty: false };

function upgradeOf(upgrade: string, offered: string, query = "") {
  const header = upgrade === "websocket" ? "sec-websocket-protocol" : "x-stream-protocol-version";
  const headers = {
    upgrade,
    [header]: offered,
    "sec-websocket-key": btoa("0123456789abcdef"),
    "sec-websocket-version": "13",
  };
  const client = new TestWebSocketClient();
  const context: RequestContext = {
    peer: null,
    remoteAddress: "",
    upgradeWebSocket: () => assert.fail("the raw upgrade is preferred"),
    upgradeBytes: (headers) => ({ response: new Response(null, { headers }), connection: client.connection }),
  };
  return { request: new Request(`https://test/${query}`, { headers }), context, client, header };
}

Deno.test("exec and port-forward choose the client's first known protocol, or refuse the upgrade", () => {
  const v4 = "v4.channel.k8s.io";
  const target = { name: "p", uid: "u", ip: "", dial: () => Promise.reject(new Error("refused")) };
  const cases: [upgrade: string, offered: string, query: string, exec: string | null, forward: string | null][] = [
    ["", "", "?port=1", null, null],
    ["SPDY/3.1", "", "", "channel.k8s.io", "portforward.k8s.io"],
    ["SPDY/3.1", `other, ${v4}`, "", v4, null],
    ["SPDY/3.1", "portforward.k8s.io", "", null, "portforward.k8s.io"],
    ["websocket", "", "?port=1", "", ""],
    ["websocket", v4, "?ports=1", v4, v4],
    ["websocket", v4, "", v4, null],
    ["websocket", tunnelProtocol, "", null, tunnelProtocol],
    ["websocket", "other", "?port=1", null, null],
  ];
  for (const [upgrade, offered, query, ...expected] of cases) {
    const { request, context, client, header } = upgradeOf(upgrade, offered, query);
    const opened = [openSession(request, context, streams, timers), openPortForward(request, context, target)];
    client.leave();
    assert.deepEqual(
      opened.map((it) => "refusal" in it ? null : it.response.headers.get(header) ?? ""),
      expected,
      `${upgrade} ${offered}`,
    );
  }
});

Deno.test("a base64.channel.k8s.io session decodes input, and sends only a failure's status, as text", async () => {
  const { request, context, client } = upgradeOf("websocket", "base64.channel.k8s.io");
  const session = openSession(request, context, streams, timers);
  assert("link" in session);
  const link = await session.link;
  assert(link);
  const input = new Promise((resolve) => link.onMessage = resolve);
  client.say(utf8("0!"), opcodes.text);
  client.say(new Uint8Array(0));
  client.say(utf8(`0${btoa("in")}`), opcodes.text);
  assert.deepEqual(await input, utf8("\0in"));
  for (const text of ["\x01out", '\x03{"status":"Success"}', '\x03{"message":"bad"}']) await link.send(utf8(text));
  for (const text of ["1", `1${btoa("out")}`, `3${btoa("bad")}`]) {
    assert.equal(fromUtf8((await client.next())?.data ?? utf8("")), text);
  }
  client.leave();
});
