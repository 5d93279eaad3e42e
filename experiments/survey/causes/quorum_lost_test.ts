import assert from "node:assert/strict";
import { node, zonedNodes } from "../../../tests/kit/objects.ts";
import type { Evidence } from "../evidence.ts";
import { app, fixture, lossOf, type Objects, quorum } from "../testing.ts";
import { quorumLost } from "./quorum_lost.ts";

Deno.test("quorumLost claims a lost majority, with advice that fits the replicas and the nodes", async () => {
  const lost = async (objects: Objects, facts: Partial<Evidence> = {}) =>
    (await fixture(objects)).claim(quorumLost, "too few", { lowest: 1, ...facts }, { needs: 2 });
  assert.match(
    await lost([app(quorum)], { loss: lossOf("zone") }),
    /^error: One lost zone leaves 1 of its 3 .*over zones.*maxSkew/,
  );
  assert.match(await lost([app(quorum)], { loss: lossOf("rollout") }), /updateStrategy.*maxUnavailable:1/);
  assert.match(await lost([app({ ...quorum, on: ["n0", "n1"] })]), /Run three replicas/);
  assert.match(await lost([app({ ...quorum, unready: 1 })]), /Find out why/);
  assert.match(await lost([app({ ...quorum, on: ["n0", "n0", "n1"] }), zonedNodes(2)]), /Use a third node/);
  assert.match(await lost([app({ ...quorum, on: ["n0", "n0", "n0"] }), zonedNodes(1)]), /Use three nodes/);
  assert.equal(await lost([app()]), "");
  assert.equal(await lost([app(quorum)], { preemptedBy: (await fixture()).workload }), "");
});

Deno.test("quorumLost asks for a third zone if three nodes are in two, whether or not all pods are ready", async () => {
  for (const unready of [0, 1]) {
    const web = await fixture([zonedNodes(2), node("n2"), app({ ...quorum, unready })]);
    assert.match(
      web.claim(quorumLost, "too few", { loss: lossOf("zone"), lowest: 1 - unready }, { needs: 2 }),
      /Use a third zone/,
    );
  }
});
