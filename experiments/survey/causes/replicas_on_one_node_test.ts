import assert from "node:assert/strict";
import { allDown, app, asManifests, fixture, lossOf } from "../testing.ts";
import { replicasOnOneNode } from "./replicas_on_one_node.ts";

Deno.test("replicasOnOneNode claims several pods that one node has taken", async () => {
  const web = await fixture();
  assert.match(
    web.claim(replicasOnOneNode, "down", allDown),
    /^error: Its 2 ready replicas are all on n0\..*ScheduleAnyway.*pod-template-hash/,
  );
  assert.match(
    web.claim(replicasOnOneNode, "down", { ...allDown, loss: lossOf("node", { isWorstPlacement: true }) }),
    /Nothing keeps/,
  );
  for (const loss of [lossOf("zone"), lossOf("rollout"), lossOf("node", { isInRollout: true })]) {
    assert.equal(web.claim(replicasOnOneNode, "down", { ...allDown, loss }), "");
  }
  assert.equal(web.claim(replicasOnOneNode, "down", { ...allDown, spared: 1 }), "");
  assert.equal(web.claim(replicasOnOneNode, "down", { ...allDown, before: 1 }), "");
});

Deno.test("replicasOnOneNode only warns if real nodes may have the label of a preference", async () => {
  const spreadBy = async (topologyKey: string, changes = asManifests) => {
    const topologySpreadConstraints = [{ topologyKey, maxSkew: 1, whenUnsatisfiable: "ScheduleAnyway" }];
    return (await fixture([app({ pod: { topologySpreadConstraints } })], changes)).claim(
      replicasOnOneNode,
      "down",
      allDown,
    );
  };
  assert.match(await spreadBy("rack"), /^warning.*label rack.*--cluster\.$/);
  assert.match(await spreadBy("rack", {}), /^error.*topologyKey\.$/);
  assert.match(await spreadBy("kubernetes.io/host"), /^error/);
});
