import assert from "node:assert/strict";
import { parseMachineUsage } from "./machine_usage.ts";

Deno.test("the machine's usage leaves out idle time, I/O waits, the loopback and incomplete lines", () => {
  const network = "header\n lo: 1 2 3 4 5 6 7 8 9\n short: 1\n eth0: 1 2 3 4 5 6 7 8 9 10 11\n";
  const { cpuMicros, interfaces } = parseMachineUsage({ stat: "cpu  1 2 4 1000 1000 8 16 32\n", memory: "", network });
  assert.equal(cpuMicros, 630_000);
  assert.deepEqual(interfaces, [{ name: "eth0", receivedBytes: 1, receiveErrors: 3, sentBytes: 9, sendErrors: 11 }]);
});
