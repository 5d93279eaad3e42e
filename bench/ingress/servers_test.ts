import assert from "node:assert/strict";
import { testWith } from "../../platform/deno/test_tools.ts";
import { startServers } from "./servers.ts";

testWith(["nginx"], "startServers() starts two working proxies, and stops them", async () => {
  await using stack = new AsyncDisposableStack();
  const servers = Object.values(await startServers(2, stack));
  for (const { ports } of servers) {
    const connection = await Deno.connect({ hostname: "127.0.0.1", port: ports.http });
    await connection.write(new TextEncoder().encode("GET / HTTP/1.0\r\nHost: h0.test\r\n\r\n"));
    assert.match(await new Response(connection.readable).text(), /^HTTP\/1.1 200 .*\nx{1024}$/s);
  }
  await stack.disposeAsync();
  for (const { pid } of servers) assert.throws(() => Deno.statSync(`/proc/${pid}`));
});
