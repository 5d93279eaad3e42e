import assert from "node:assert/strict";
import { app, budget, fixture, type Objects, threeNodes } from "../../survey/testing.ts";

async function counted(...objects: Objects) {
  return [...(await fixture(objects)).model.budgets.values()].flat()[0];
}

Deno.test("budgetsOf() counts ready pods against the scale of their owner", async () => {
  assert.partialDeepStrictEqual(await counted(app({ on: threeNodes }), budget({ minAvailable: "50%" })), {
    healthy: 3,
    desired: 2,
    spare: 1,
    failure: null,
  });
  assert.partialDeepStrictEqual(await counted(app({ on: threeNodes, unready: 2 }), budget()), {
    healthy: 1,
    desired: 2,
    spare: -1,
  });
  assert.partialDeepStrictEqual(await counted(app({ spec: { replicas: 3 } }), budget()), { desired: 2, spare: 0 });
  assert.partialDeepStrictEqual(await counted(app({ kind: "Database" }), budget()), { desired: 1, spare: 1 });
  assert.equal(await counted(app({ name: "other" }), budget()), undefined);
});

Deno.test("budgetsOf() takes the stricter of its count and the status", async () => {
  const saying = (status: object) => budget(undefined, "web", { observedGeneration: 1, ...status });
  assert.partialDeepStrictEqual(await counted(app(), saying({ disruptionsAllowed: 0 })), { spare: 0 });
  assert.partialDeepStrictEqual(await counted(app(), saying({ disruptionsAllowed: 2 })), { spare: 1 });
  assert.partialDeepStrictEqual(await counted(app({ kind: "Database" }), saying({ desiredHealthy: 4 })), {
    desired: 4,
    spare: -2,
  });
  assert.partialDeepStrictEqual(
    await counted(
      app(),
      saying({ conditions: [{ type: "DisruptionAllowed", status: "False", reason: "SyncFailed" }] }),
    ),
    { spare: -Infinity },
  );
});

Deno.test("budgetsOf() needs a scale, except for a whole minAvailable", async () => {
  assert.match((await counted(app({ kind: "Job" }), budget()))?.failure ?? "", /job\/web, which has no scale/);
  assert.partialDeepStrictEqual(await counted(app({ kind: "Job" }), budget({ minAvailable: 1 })), {
    spare: 1,
    failure: null,
  });
});
