import assert from "node:assert/strict";
import { fromUtf8, utf8 } from "../../base/bytes.ts";
import { type ByteConnection, NetworkError } from "../mod.ts";
import { createStreams } from "./streams.ts";
import { skipIf } from "./test_tools.ts";

Deno.test({
  // Other systems have only 127.0.0.1.
  ...skipIf(
    Deno.build.os === "linux" ? null : "needs Linux",
    "dial() connects over TCP from a given source IP, supports half-close, and reports a refused connection",
  ),
  async fn() {
    const streams = createStreams();
    const accepted = Promise.withResolvers<ByteConnection>();
    const listener = await streams.listen("tcp:127.0.0.1:0", {}, accepted.resolve);
    const client = await streams.dial(listener.address, { from: "127.0.0.9" });
    const server = await accepted.promise;
    assert.match(server.remote, /^tcp:127\.0\.0\.9:/);
    const buffer = new Uint8Array(16);
    await client.closeWrite();
    assert.equal(await server.read(buffer), null);
    await server.write(utf8("late"));
    assert.equal(fromUtf8(buffer.subarray(0, await client.read(buffer) ?? 0)), "late");
    client.close();
    await listener.close();
    await assert.rejects(streams.dial(listener.address, { from: "127.0.0.9" }), NetworkError);
  },
});
