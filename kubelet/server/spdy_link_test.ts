import assert from "node:assert/strict";
import { fromUtf8, utf8 } from "../../base/bytes.ts";
import { SpdyConnection } from "../../platform/spdy/mod.ts";
import { openSpdyLink } from "./spdy_link.ts";
import { channels } from "./stream_link.ts";
import { connectedCarriers } from "./testing.ts";

Deno.test("openSpdyLink() serves a client that asks for a terminal, but opens stderr instead of resize", async () => {
  const [ours, theirs] = connectedCarriers();
  const timers = { schedule: () => ({ cancel() {} }), sleep: () => Promise.resolve() };
  const opening = openSpdyLink(
    ours,
    "v4.channel.k8s.io",
    { stdin: false, stdout: true, stderr: false, tty: true },
    timers,
  );
  const client = new SpdyConnection(theirs);
  void client.run();
  const open = (type: string) => client.open(new Map([["streamtype", type]]));
  await open("error");
  const stdout = await open("stdout");
  await open("stderr");
  await (await opening)?.send(Uint8Array.of(channels.stdout, ...utf8("out")));
  assert.equal(fromUtf8(await stdout.read() ?? utf8("")), "out");
  client.close();
});
