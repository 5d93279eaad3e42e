import assert from "node:assert/strict";
import { inProcessBusyMs } from "../../limits.ts";
import { createNextTurn } from "./turns.ts";

Deno.test("sockets are still read while in-process requests fill every event loop turn", async () => {
  using listener = Deno.listen({ hostname: "127.0.0.1", port: 0 });
  using client = await Deno.connect({ hostname: "127.0.0.1", port: listener.addr.port });
  using server = await listener.accept();
  const nextTurn = createNextTurn();
  const reads = 5;
  let turns = 0;
  for (let i = 0; i < reads; i++) {
    let isRead = false;
    const reading = server.read(new Uint8Array(2)).then(() => isRead = true);
    await client.write(new Uint8Array(1));
    for (; !isRead; turns++) {
      await nextTurn();
      for (const startedAt = performance.now(); performance.now() - startedAt < inProcessBusyMs / 2;);
    }
    await reading;
  }
  // A slower machine needs fewer turns, so this does not depend on speed.
  assert.ok(turns < 20 * reads, `${reads} reads took ${turns} turns`);
});
