import assert from "node:assert/strict";
import { pickPort } from "./free_ports.ts";
import { isFree } from "./taken_addresses.ts";

Deno.test("pickPort() returns the requested port, or explains why it is unavailable", () => {
  using stack = new DisposableStack();
  const port = pickPort(undefined, { hold: (each) => stack.use(each) });
  {
    using _listener = Deno.listen({ hostname: "127.0.0.1", port });
    assert.throws(() => pickPort(port), new RegExp(`Cannot listen on 127.0.0.1:${port}: it is in use`));
  }
  assert.equal(pickPort(port), port);
});

Deno.test("pickPort() chooses free ports that neither the kernel nor another command hands out", () => {
  using stack = new DisposableStack();
  const ports = Array.from({ length: 400 }, () => pickPort(undefined, { hold: (each) => stack.use(each) }));
  assert.equal(new Set(ports).size, ports.length);
  // Node ports start at 30000, and the ephemeral ports of Linux and macOS above them.
  assert.deepEqual(ports.filter((port) => port >= 30_000 || !isFree("127.0.0.1", port)), []);
});
