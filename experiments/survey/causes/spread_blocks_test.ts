import assert from "node:assert/strict";
import { zoneLabel } from "../../objects/shapes.ts";
import { app, blocked, fixture } from "../testing.ts";
import { spreadBlocks } from "./spread_blocks.ts";

Deno.test("spreadBlocks warns of a workload's own rules, and offers to honor taints", async () => {
  const topologySpreadConstraints = [{ topologyKey: zoneLabel, maxSkew: 1, whenUnsatisfiable: "DoNotSchedule" }];
  const web = await fixture([app({ pod: { topologySpreadConstraints } })]);
  assert.match(
    web.claim(spreadBlocks, "short", blocked("spread")),
    /^warning: It stays at 1 of 2.*nodeTaintsPolicy:Honor/,
  );
  assert.match(web.claim(spreadBlocks, "short", blocked("exclusion")), /^warning.*host port or required rule/);
  assert.equal(web.claim(spreadBlocks, "short", blocked("room")), "");
});
