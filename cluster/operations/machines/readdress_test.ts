import assert from "node:assert/strict";
import { parseSpec } from "../../directory/mod.ts";
import type { ClusterSpec } from "../../model/mod.ts";
import { specText } from "../../testing.ts";
import { addressProblem, withAddresses } from "./readdress.ts";

Deno.test("a worker whose IP address was swapped with its control plane's is told a command that fixes the addresses", () => {
  const joined = { server: "192.0.2.5:7443", address: "192.0.2.6", node: "w", number: 237 };
  const spec = { ...parseSpec(specText("a"), "spec"), joined } as ClusterSpec;
  const cure = "deno task cluster machine address 192.0.2.5 control-plane=ADDRESS --name a";
  assert.equal(addressProblem(spec, ["192.0.2.5"])?.cure, cure);
  assert.equal(addressProblem(spec, ["192.0.2.7"])?.cure, "deno task cluster machine address 192.0.2.7 --name a");
  assert.throws(() => withAddresses(spec, [[null, "192.0.2.5"]]), {
    message: "Two machines cannot both have the address 192.0.2.5: control-plane and w",
    hint: /control-plane=ADDRESS w=ADDRESS/,
  });
  const swapped = withAddresses(spec, [["w", "192.0.2.5"], ["control-plane", "192.0.2.6"]]).joined;
  assert.deepEqual([swapped?.address, swapped?.server], ["192.0.2.5", "192.0.2.6:7443"]);
});
