import assert from "node:assert/strict";
import { freePorts } from "./peer_ports.ts";

Deno.test("freePorts() repeats no port, and takes none that the kernel hands out", () => {
  const ports = Array.from({ length: 200 }, () => freePorts(2)).flat();
  assert.equal(new Set(ports).size, 400);
  // Node ports start at 30000, and the ephemeral ports of Linux and macOS above them.
  assert.deepEqual(ports.filter((port) => port >= 30_000), []);
});
