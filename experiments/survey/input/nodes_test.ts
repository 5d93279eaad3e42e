import assert from "node:assert/strict";
import { node, zonedNodes } from "../../../tests/kit/objects.ts";
import { unreachable } from "../../model/placement/hung_nodes.ts";
import { hostLabel, zoneLabel } from "../../objects/shapes.ts";
import { app, inputOf } from "../testing.ts";
import { factsOfLabel, type LabelFacts, surveyNodesOf } from "./nodes.ts";

Deno.test("a node is open unless it is cordoned or unready", async () => {
  const input = await inputOf([
    node("n0"),
    node("n1", { spec: { unschedulable: true } }),
    unreachable(node("n2")),
    app(),
  ]);
  assert.deepEqual(surveyNodesOf(input).map(({ isOpen }) => isOpen), [true, false, false]);
});

Deno.test("a label is on all nodes if only the control plane lacks it", async () => {
  const role = "node-role.kubernetes.io/control-plane";
  const master = { ...node("master"), metadata: { name: "master", labels: { [role]: "" } } };
  const nodes = surveyNodesOf(await inputOf([zonedNodes(4), master, app()]));
  const cases: [string, Partial<LabelFacts>][] = [
    [zoneLabel, { values: 3, isOnAll: true, isPerZone: true }],
    [hostLabel, { isOnAll: true, isPerZone: false }],
    [role, { values: 1, isOnAll: false }],
  ];
  for (const [key, facts] of cases) assert.partialDeepStrictEqual(factsOfLabel(key, nodes), facts);
  assert.equal(factsOfLabel("unknown", nodes.filter(({ name }) => name === "master")).isOnAll, false);
});
