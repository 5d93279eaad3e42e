import assert from "node:assert/strict";
import { podsOf, requesting, workload, zonedNodes } from "../../tests/kit/objects.ts";
import { benchOn } from "../bench/test_cluster.ts";
import { app, type AppShape, inputOf } from "../survey/testing.ts";
import { belongsToNode } from "./contents.ts";

Deno.test("an operator's pod belongs to its node if it names that, and is its owner's only one there", async () => {
  const belongs = async (shape: AppShape) =>
    (await inputOf([app({ kind: "Agent", on: ["n0"], labels: { "example.com/node": "n0" }, ...shape })])).contents?.pods
      .some((each) => belongsToNode(each));
  assert.equal(await belongs({}), true);
  for (const shape of [{ on: ["n1"] }, { on: ["n0", "n0"] }, { labels: { team: "n0" } }, { kind: "Deployment" }]) {
    assert.equal(await belongs(shape), false);
  }
});

Deno.test("a toleration beyond the template is an assumption, unless a generation or a DaemonSet explains it", async () => {
  const spec = requesting(1, { tolerations: [{ key: "spot", operator: "Exists" }] });
  const cases = [
    ["StatefulSet", {}, true],
    ["StatefulSet", { generation: 1 }, false],
    ["DaemonSet", {}, false],
  ] as const;
  for (const [kind, fields, isAssumed] of cases) {
    const pods = podsOf(kind, "a", ["n0"], spec).map((pod) => ({ ...pod, metadata: { ...pod.metadata, ...fields } }));
    const { report } = await benchOn([...zonedNodes(1), workload(kind, "a", 1, requesting(1)), ...pods], {
      fewestNodes: true,
    });
    assert.equal(report.assumptions.some(({ assumed }) => assumed.includes("tolerate more")), isAssumed, kind);
  }
});
