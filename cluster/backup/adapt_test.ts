import assert from "node:assert/strict";
import { parseSpec } from "../spec_file.ts";
import { ScratchHome, specText } from "../testing.ts";
import { adaptSpec } from "./adapt.ts";

Deno.test("adaptSpec() keeps the virtual IP unless the restored cluster is rootless, and cannot hold it", async () => {
  using _home = new ScratchHome({});
  using stack = new DisposableStack();
  const [listen, virtualIp] = ["192.0.2.1", "192.0.2.100"];
  const link = { name: "eth0", address: listen, cidr: `${listen}/24`, mac: "02:00:00:00:00:01" };
  stack.adopt(Deno.networkInterfaces, (real) => void Object.assign(Deno, { networkInterfaces: real }));
  Object.assign(Deno, { networkInterfaces: () => [link] });
  for (const [isolation, expected] of [[{}, virtualIp], [{ enclosed: true }, undefined]] as const) {
    const saved = parseSpec(specText("a", { listen, virtualIp, ...isolation }), "");
    // In place, nothing is asked of the network.
    const restored = await adaptSpec(saved, { name: "a", present: saved, listen: undefined, tell() {} });
    assert.equal(restored.virtualIp, expected);
  }
});
