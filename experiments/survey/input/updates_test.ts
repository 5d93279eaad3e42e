import assert from "node:assert/strict";
import { fieldOf, uncheckedInput } from "../../input/testing.ts";
import { app, type AppShape, budget, updateInputOf } from "../testing.ts";
import { recountedBudgetsOf, withFinishingUpdates } from "./updates.ts";

Deno.test("only a manifest that the cluster has is an update, and knows its present pods", async () => {
  const idle = app({ name: "idle", on: [] });
  const { updates = [] } = await updateInputOf([app(), idle], [app(), idle, app({ name: "new" })]);
  assert.deepEqual([...updates].map(([name, { hadPods, pods }]) => [name, hadPods, pods.length]), [[
    "deployment/web",
    true,
    2,
  ], ["deployment/idle", false, 0]]);
});

Deno.test("a held update is resumed only if it changes the template", async () => {
  const onDelete = { kind: "StatefulSet", spec: { updateStrategy: { type: "OnDelete" } } };
  const cases: [AppShape, name: string, path: string, byImage: object][] = [
    [{ spec: { paused: true } }, "deployment/web", "spec.paused", { app: true, next: false }],
    [onDelete, "statefulset/web", "spec.updateStrategy.type", { app: "OnDelete", next: "RollingUpdate" }],
  ];
  for (const [shape, name, path, byImage] of cases) {
    for (const [image, expected] of Object.entries(byImage)) {
      const { cluster, updates } = await updateInputOf([app(shape)], [
        app({ ...shape, container: { image } }),
        budget(),
      ]);
      const finishing = withFinishingUpdates(cluster, updates);
      assert.equal(fieldOf(finishing, name, path), expected);
      assert.deepEqual(finishing.restored, cluster.restored);
    }
  }
});

Deno.test("a budget that the cluster has counted is assumed to be counted anew", () => {
  const budgets = [
    budget({}, "new"),
    budget({}, "open", { observedGeneration: 1, disruptionsAllowed: 1 }),
    budget({}, "shut", { conditions: [{}] }),
  ];
  const anew = "It is counted anew once the manifests are installed.";
  assert.deepEqual(recountedBudgetsOf(uncheckedInput(budgets)).map(({ assumed }) => assumed), [
    anew,
    `${anew} In the dump it allows no eviction.`,
  ]);
});
