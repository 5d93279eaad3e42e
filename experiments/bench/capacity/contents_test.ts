import assert from "node:assert/strict";
import { app, type AppShape, inputOf } from "../../survey/testing.ts";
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
