import assert from "node:assert/strict";
import { getPath } from "../../api/json_value.ts";
import { must } from "../../base/assert.ts";
import { parseCidr } from "../../base/ip.ts";
import { allocatePodCidrs } from "./node_ranges.ts";

Deno.test("allocatePodCidrs() skips every block that overlaps an existing range, and reports nodes for which none is left", () => {
  function given(...held: string[]): unknown[] {
    const waiting = ["a", "b"].map((name) => ({ metadata: { name } }));
    return allocatePodCidrs(
      must(parseCidr("10.1.0.0/22"), "a range"),
      held.map((podCIDR) => ({ spec: { podCIDR } })),
      waiting,
    )
      .map((action) => getPath(action, "patch", "spec", "podCIDR") ?? getPath(action, "event", "reason"));
  }
  assert.deepEqual(given("10.1.1.0/24", "10.0.255.0/24", "10.1.4.0/24", "::/0", "junk"), [
    "10.1.0.0/24",
    "10.1.2.0/24",
  ]);
  assert.deepEqual(given("10.1.0.0/23", "10.1.2.128/25"), ["10.1.3.0/24", "CIDRNotAvailable"]);
  assert.deepEqual(given("10.0.0.0/8"), ["CIDRNotAvailable", "CIDRNotAvailable"]);
});
